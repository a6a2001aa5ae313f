package io.moldau.cli.node;

import io.moldau.broker.app.AccessSettingsValidator;
import io.moldau.broker.app.AuditSubsystem;
import io.moldau.broker.app.PortAccess;
import io.moldau.broker.app.StartPlan;
import io.moldau.broker.app.StartProtectionCheck;
import io.moldau.broker.app.StoredCluster;
import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClassifiedSetting;
import io.moldau.broker.config.SettingEffect;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.config.definition.MetricsSettings;
import io.moldau.broker.jmx.ReporterPlugin;
import io.moldau.broker.security.SecurityProviders;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.metadata.MinimumLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The outcome of starting a node with given settings, as far as it can be determined without
/// starting it.
///
/// @param cluster descriptions of the role and the cluster; empty if startup fails earlier
/// @param objectStore the URL of the object store, if the node has one and can use it
/// @param nextObjectStore the same for the target of a move
/// @param failure the first error that startup would report, with its exit status
record ConfigCheckReport(
        List<ClassifiedSetting> settings,
        List<String> cluster,
        List<PortAccess> ports,
        Optional<String> objectStore,
        Optional<String> nextObjectStore,
        Optional<CliException> failure) {

    /// For a machine that lacks the node's files and network.
    static ConfigCheckReport ofValues(SettingSources sources) {
        List<ClassifiedSetting> settings = List.of();
        CliException failure = null;
        try {
            settings = BrokerConfig.classify(sources);
            BrokerConfig.validateValues(sources);
        } catch (InvalidSettingException invalid) {
            failure = new CliException(ExitStatus.BAD_SETTING, invalid.getMessage());
        }
        return new ConfigCheckReport(
                settings,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.ofNullable(failure));
    }

    /// Runs the checks in the same order as startup.
    static ConfigCheckReport of(SettingSources sources) {
        var settings = new ArrayList<ClassifiedSetting>();
        var cluster = new ArrayList<String>();
        var ports = new ArrayList<PortAccess>();
        Optional<String> objectStore = Optional.empty();
        Optional<String> nextObjectStore = Optional.empty();
        CliException failure = null;
        try {
            settings.addAll(BrokerConfig.classify(sources));
            var config = StoredCluster.reachableByPeers(BrokerConfig.load(sources));
            SecurityProviders.install(config);
            ports.addAll(PortAccess.ofListeners(config));
            AccessSettingsValidator.validate(config);
            markUnusableReporters(settings, ReporterPlugin.loadFailures(config));
            BackupSetup.check(config);
            var plan = StartPlan.of(config);
            cluster.addAll(plan.cluster().describe());
            ports.addAll(PortAccess.ofNode(plan));
            plan.checkCertificate();
            var stored = StartProtectionCheck.runOffline(plan.cluster().config());
            MinimumLevel.problemBeforeStart(stored).ifPresent(cluster::add);
            AuditSubsystem.check(config);
            objectStore = ObjectStoreSetup.probe(config);
            nextObjectStore = ObjectStoreSetup.probeNext(config);
        } catch (IOException unusable) {
            failure =
                    new CliException(
                            ExitStatus.BAD_SETTING,
                            "The object store cannot be used. " + unusable.getMessage() + ".");
        } catch (InvalidSettingException invalid) {
            failure = new CliException(ExitStatus.BAD_SETTING, invalid.getMessage());
            settings.replaceAll(line -> isSubjectOf(invalid, line) ? line.invalid() : line);
        } catch (StartupException rejected) {
            failure = new CliException(rejected.reason().exitCode(), rejected.getMessage());
        }
        return new ConfigCheckReport(
                settings,
                cluster,
                ports,
                objectStore,
                nextObjectStore,
                Optional.ofNullable(failure));
    }

    /// The message for a value that is invalid beside the other settings begins with its name.
    private static boolean isSubjectOf(InvalidSettingException invalid, ClassifiedSetting line) {
        return line.effect().status() == SettingEffect.Status.HONORED
                && invalid.getMessage().split("[ =:,]", 2)[0].equals(line.name());
    }

    private static void markUnusableReporters(
            List<ClassifiedSetting> settings, List<String> failures) {
        if (failures.isEmpty()) {
            return;
        }
        var effect = new SettingEffect(SettingEffect.Status.IGNORED, String.join(" ", failures));
        settings.replaceAll(line ->
                line.name().equals(MetricsSettings.METRIC_REPORTERS.name())
                        ? new ClassifiedSetting(line.name(), line.value(), line.source(), effect)
                        : line);
    }
}
