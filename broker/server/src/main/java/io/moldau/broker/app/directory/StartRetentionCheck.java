package io.moldau.broker.app.directory;

import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.RetentionDefaults;
import io.moldau.broker.disk.DataDir;
import io.moldau.log.segment.StoredTimestamps;
import io.moldau.metadata.ClusterImage;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Stops a start at which a default would delete records that a missing setting has kept. Must run
/// before a log is opened, and before the node reports its settings.
@NullMarked
public final class StartRetentionCheck {
    /// How long Kafka may have been stopped without its expired segments counting as kept.
    private static final long DOWNTIME_MS = 86_400_000;

    private StartRetentionCheck() {}

    /// @param started the static config
    /// @param current the effective config
    /// @throws StartupException if the node must not start
    public static void run(
            BrokerConfig started,
            BrokerConfig current,
            ClusterImage image,
            List<DataDir> directories,
            long nowMs) {
        var rejection = RetentionDefaults.startRejection(started, image);
        if (rejection.isPresent()) {
            throw new StartupException(ExitReason.BAD_SETTING, rejection.get());
        }
        if (image.kafkaImport().isAwaited(started.nodeId()) && !started.listeners().isEmpty()) {
            checkImport(current, image, directories, nowMs);
        }
    }

    /// An import has only the dynamic part of Kafka's settings. The static part is missing if the
    /// node lacks `process.roles`, which every Kafka node has, or if Kafka has kept a segment that
    /// the default would have deleted.
    private static void checkImport(
            BrokerConfig current, ClusterImage image, List<DataDir> directories, long nowMs) {
        var topics = RetentionDefaults.topicsWithBuiltInRetention(current, image);
        long expiredMs = nowMs - DOWNTIME_MS - current.topic(Map.of()).retentionMs();
        if (current.originals().containsKey("process.roles")) {
            topics.removeIf(topic -> !hasSegmentBefore(expiredMs, topic, image, directories));
        }
        if (!topics.isEmpty()) {
            throw rejectImport(topics);
        }
    }

    private static StartupException rejectImport(Set<String> topics) {
        return new StartupException(
                ExitReason.BAD_SETTING,
                "No setting names the retention of %s, so the default would delete imported records that are 7 days old, which Kafka may have kept; nothing was deleted: start with Kafka's settings (--config), or set its log.retention.* and log.cleanup.policy. If Kafka had the defaults, add --override log.retention.hours=168."
                        .formatted(RetentionDefaults.describe(topics)));
    }

    private static boolean hasSegmentBefore(
            long timeMs, String topic, ClusterImage image, List<DataDir> directories) {
        var found = image.topic(topic);
        var logs =
                IntStream.range(0, found == null ? 0 : found.partitions().size())
                        .mapToObj(index -> new TopicPartition(topic, index))
                        .flatMap(partition ->
                                directories.stream()
                                        .filter(DataDir::isOnline)
                                        .map(directory -> directory.pathOf(partition)));
        try {
            return logs.anyMatch(log -> StoredTimestamps.startsWithSegmentBefore(log, timeMs));
        } catch (UncheckedIOException e) {
            throw StartupException.unreadable("a log of " + topic, e.getCause());
        }
    }
}
