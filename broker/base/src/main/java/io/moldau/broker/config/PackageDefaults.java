package io.moldau.broker.config;

import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.env.Environment;
import io.moldau.env.InstalledPackage;
import java.nio.file.Path;
import java.util.Map;

/// The defaults of the container image and of the systemd unit, below every other source.
final class PackageDefaults {
    /// The package's data directory.
    static final String DATA = "MOLDAU_PACKAGE_DATA";

    private PackageDefaults() {}

    /// Called after all other sources are merged and resolved.
    ///
    /// @throws InvalidSettingException if the data directory is ambiguous or would lose its data
    static void apply(Map<String, String> environment, MergedSettings merged) {
        var kind = InstalledPackage.of(environment);
        boolean isContainer = kind == InstalledPackage.CONTAINER;
        var data = environment.getOrDefault(DATA, "");
        if (!data.isBlank()) {
            var directory = new PackageDataDirectory(Path.of(data), merged);
            directory.select(
                    () -> isContainer ? ContainerVolumes.ofThisProcess() : ContainerVolumes.NONE);
            if (kind == InstalledPackage.SYSTEMD) {
                directory.rejectPrivateTmp();
            }
        }
        // In Kubernetes, the gateway is a machine that has a route to the pod.
        if (isContainer && !new Environment(environment).has("KUBERNETES_SERVICE_HOST")) {
            merged.putIfAbsent(
                    NetworkSettings.ADVERTISED_PUBLISHED_HOST.name(),
                    "localhost",
                    ClassifiedSetting.PACKAGE);
        }
    }
}
