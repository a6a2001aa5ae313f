package io.moldau.cli.backup;

import io.moldau.broker.config.SettingUnits;
import io.moldau.cli.common.CliException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that both kinds of restore have.
final class SourceSelection {
    @Option(
            names = "--backup",
            paramLabel = "ID",
            description =
                    "the backup (default: the latest that is scheduled or has all topics; if a topic is named, the latest that has it)")
    @Nullable String backupId;

    @Option(
            names = "--source-cluster",
            paramLabel = "ID",
            description = "the cluster that was backed up, if the store has several")
    @Nullable String clusterId;

    @Option(
            names = "--replication-factor",
            paramLabel = "COUNT",
            description =
                    "replicas of each partition (default: as in the backup, at most the number of brokers)")
    private @Nullable Short replicationFactor;

    @Option(
            names = "--topic-config",
            paramLabel = "KEY=VALUE",
            description = "topic setting that replaces the one in the backup")
    private final Map<String, String> topicConfigs = new LinkedHashMap<>();

    @Option(
            names = "--dry-run",
            description = "only check the backup, and show what would be restored")
    boolean isDryRun;

    /// Returns 0 for the default.
    int replicationFactor() {
        if (replicationFactor != null && replicationFactor < 1) {
            throw CliException.usage("--replication-factor must be at least 1.");
        }
        return replicationFactor == null ? 0 : replicationFactor;
    }

    Map<String, String> topicConfigs() {
        return SettingUnits.toPlain(topicConfigs);
    }
}
