package io.moldau.cli.backup;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.cli.node.SettingsOptions;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The settings of a command that reads an object store without a cluster.
@NullMarked
public final class StoreSettings {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "a node's settings file, for the settings of the store")
    private @Nullable Path configFile;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "setting of the store, such as remote.storage.s3.endpoint")
    private final Map<String, String> overrides = new LinkedHashMap<>();

    boolean isGiven() {
        return configFile != null || !overrides.isEmpty();
    }

    /// @param flags the settings of the command's other options, which take precedence
    public BrokerConfig load(Map<String, String> flags) {
        var all = new LinkedHashMap<>(overrides);
        all.putAll(flags);
        return SettingsOptions.loadForStore(configFile, all);
    }
}
