package io.moldau.cli.backup;

import io.moldau.broker.backup.restore.SkippedRange;
import io.moldau.broker.setting.SettingUnits;
import io.moldau.cli.common.CliException;
import io.moldau.proto.backup.ExpiredRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that both kinds of restore have.
final class SourceSelection {
    enum Expired {
        KEEP,
        DELETE
    }

    @Option(
            names = "--backup",
            paramLabel = "ID",
            description =
                    "the backup (default: the latest that is scheduled or has all topics; if a topic is named, the latest that has it, or the one that has the records of --until)")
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
            names = "--skip-range",
            paramLabel = "TOPIC-PARTITION:FROM-TO",
            description =
                    "leave out these offsets, as the message about a damaged backup names them")
    private final List<String> skippedRanges = new ArrayList<>();

    @Option(
            names = "--expired",
            paramLabel = "keep|delete",
            description =
                    "if retention would soon delete restored records: remove that limit from the topic, or accept the deletion (default: restore nothing)")
    private @Nullable Expired expired;

    @Option(
            names = "--skip-tiered-check",
            description =
                    "do not read the tiered objects first; consumers then get an error for any that is corrupt")
    boolean skipsTieredCheck;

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

    List<SkippedRange> skippedRanges() {
        try {
            return skippedRanges.stream().map(SkippedRange::parse).toList();
        } catch (IllegalArgumentException invalid) {
            throw CliException.usage(invalid.getMessage());
        }
    }

    ExpiredRecords expired() {
        return switch (expired) {
            case KEEP -> ExpiredRecords.EXPIRED_KEEP;
            case DELETE -> ExpiredRecords.EXPIRED_DELETE;
            case null -> ExpiredRecords.EXPIRED_REJECT;
        };
    }

    Map<String, String> topicConfigs() {
        return SettingUnits.toPlain(topicConfigs);
    }
}
