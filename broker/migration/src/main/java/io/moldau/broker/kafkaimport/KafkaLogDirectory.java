package io.moldau.broker.kafkaimport;

import io.moldau.env.TextFile;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// One directory of a Kafka node's `log.dirs`, or its `metadata.log.dir`.
///
/// @param directoryId zero before Kafka 3.7
/// @param hasZooKeeperFormat whether a broker in ZooKeeper mode created it. A migration to KRaft
///   does not change the version of `meta.properties`
/// @param holdsLogs false for a directory that Kafka used only for its metadata log
/// @param clean whether it has the marker of a clean shutdown
record KafkaLogDirectory(
        Path root,
        String clusterId,
        int nodeId,
        Uuid directoryId,
        boolean hasZooKeeperFormat,
        boolean holdsLogs,
        boolean clean,
        Map<TopicPartition, Long> recoveryPoints,
        Map<TopicPartition, Long> logStarts,
        Map<TopicPartition, Long> highWatermarks,
        Map<TopicPartition, Long> cleanedUpTo) {
    static final String METADATA_LOG = "__cluster_metadata-0";

    private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";

    /// @throws ImportException if the directory is not one of a Kafka node
    static KafkaLogDirectory read(Path root) throws IOException {
        var identity = identity(root);
        try {
            var directoryId = identity.get("directory.id");
            return new KafkaLogDirectory(
                    root,
                    identity.get("cluster.id"),
                    Integer.parseInt(identity.get(nodeIdKey(identity))),
                    directoryId == null ? Uuid.ZERO_UUID : Uuid.fromString(directoryId),
                    isVersionZero(identity),
                    Files.exists(root.resolve(RECOVERY_POINTS))
                            || !Files.exists(root.resolve(METADATA_LOG)),
                    Files.exists(root.resolve(".kafka_cleanshutdown")),
                    checkpoint(root.resolve(RECOVERY_POINTS)),
                    checkpoint(root.resolve("log-start-offset-checkpoint")),
                    checkpoint(root.resolve("replication-offset-checkpoint")),
                    checkpoint(root.resolve("cleaner-offset-checkpoint")));
        } catch (IllegalArgumentException e) {
            throw new ImportException(
                    "%s is corrupt (%s): restore it"
                            .formatted(root.resolve("meta.properties"), e.getMessage()),
                    e);
        }
    }

    private static Map<String, String> identity(Path root) throws IOException {
        var file = root.resolve("meta.properties");
        if (!Files.exists(file)) {
            throw new ImportException(
                    "%s has no meta.properties, so it is not a directory of Kafka: name the directories of Kafka's log.dirs and metadata.log.dir in --from"
                            .formatted(root));
        }
        if (Files.exists(root.resolve(PendingImport.MARKER))
                || Files.exists(root.resolve("generation.properties"))) {
            throw new ImportException(
                    "%s is a directory of Moldau and needs no import: use it with moldau start --data"
                            .formatted(root));
        }
        Map<String, String> identity;
        try {
            identity = TextFile.properties(file);
        } catch (UnreadableTextException e) {
            throw new ImportException(e.getMessage(), e);
        }
        if (isVersionZero(identity) && !identity.containsKey("cluster.id")) {
            throw zooKeeperMode(root); // KRaft mode requires the cluster ID.
        }
        if (!identity.containsKey("cluster.id") || !identity.containsKey(nodeIdKey(identity))) {
            throw new ImportException(
                    "%s lacks cluster.id or %s: restore it".formatted(file, nodeIdKey(identity)));
        }
        return identity;
    }

    private static boolean isVersionZero(Map<String, String> identity) {
        return identity.getOrDefault("version", "0").strip().equals("0");
    }

    private static String nodeIdKey(Map<String, String> identity) {
        return isVersionZero(identity) ? "broker.id" : "node.id";
    }

    static ImportException zooKeeperMode(Path root) {
        return new ImportException(
                "%s belongs to a broker in ZooKeeper mode, whose metadata is in ZooKeeper: migrate the cluster to KRaft first, or copy it with moldau link while it runs. If it has been migrated, add the directory of metadata.log.dir to --from"
                        .formatted(root));
    }

    /// Kafka creates the files empty and replaces them atomically. Without the log start offsets,
    /// deleted records would become readable, so a corrupt file is not ignored.
    private static Map<TopicPartition, Long> checkpoint(Path file) throws IOException {
        List<String> lines =
                Files.exists(file)
                        ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                        : List.of();
        var offsets = new HashMap<TopicPartition, Long>();
        try {
            for (var line : lines.stream().skip(2).toList()) {
                var fields = line.strip().split(" ", -1);
                if (fields.length == 3) {
                    offsets.put(
                            new TopicPartition(fields[0], Integer.parseInt(fields[1])),
                            Long.parseLong(fields[2]));
                }
            }
            if (lines.isEmpty()
                    || (lines.size() >= 2
                            && lines.getFirst().strip().equals("0")
                            && Integer.parseInt(lines.get(1).strip()) == offsets.size())) {
                return offsets;
            }
        } catch (NumberFormatException e) {
            throw new ImportException(corrupt(file), e);
        }
        throw new ImportException(corrupt(file));
    }

    private static String corrupt(Path file) {
        return "%s is corrupt: repair it so that Kafka starts, and stop Kafka cleanly"
                .formatted(file);
    }

    Path metadataLog() {
        return root.resolve(METADATA_LOG);
    }
}
