package io.moldau.broker.group;

import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.broker.group.common.Group;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.TopicPartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/// Determines which committed offsets have expired (KIP-211, KIP-496).
///
/// - Empty group: the retention period starts at the commit or when the group became empty,
///   whichever is later.
/// - Clients that assign partitions manually: it starts at the commit.
/// - Stable group of consumers: only offsets of topics that no member subscribes to expire, and the
///   period starts at the commit.
/// - Group in a rebalance, or with unknown subscriptions: no offsets expire (KAFKA-13636).
/// - The progress of a redrive does not expire, because the next one would send the records again.
final class OffsetExpiry {
    /// An expiry is reported this long in advance, or a quarter of the retention period if that is
    /// shorter.
    private static final long WARNING_PERIOD_MS_MAX = TimeUnit.DAYS.toMillis(1);

    private static final int WARNING_PERIOD_DIVISOR = 4;
    private static final long NEVER = Long.MAX_VALUE;

    private OffsetExpiry() {}

    /// In a pair, offsets expire only in the primary. The period restarts when a cluster opens.
    static boolean isEnabled(ClusterImage image) {
        return image.links().acceptsWrites();
    }

    static List<TopicPartitions> expired(
            Group group,
            Map<TopicPartition, OffsetAndMetadata> committed,
            long retentionMs,
            long nowMs) {
        var byTopic = new TreeMap<String, List<Integer>>();
        committed.forEach((partition, offset) -> {
            if (expiresAtMs(group, partition.topic(), offset, retentionMs) <= nowMs) {
                byTopic.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                        .add(partition.partition());
            }
        });
        return byTopic.entrySet().stream()
                .map(topic -> new TopicPartitions(topic.getKey(), topic.getValue()))
                .toList();
    }

    /// Summarizes the offsets that expire within the warning period; empty if there are none.
    static Optional<UpcomingOffsetExpiry> upcoming(
            Group group,
            Map<TopicPartition, OffsetAndMetadata> committed,
            long retentionMs,
            long nowMs) {
        long untilMs =
                nowMs + Math.min(WARNING_PERIOD_MS_MAX, retentionMs / WARNING_PERIOD_DIVISOR);
        var expiryTimes =
                committed.entrySet().stream()
                        .mapToLong(entry ->
                                expiresAtMs(
                                        group,
                                        entry.getKey().topic(),
                                        entry.getValue(),
                                        retentionMs))
                        .filter(expiresAtMs -> expiresAtMs <= untilMs)
                        .summaryStatistics();
        return expiryTimes.getCount() == 0
                ? Optional.empty()
                : Optional.of(
                        new UpcomingOffsetExpiry(
                                group.groupId(),
                                (int) expiryTimes.getCount(),
                                Math.max(0, expiryTimes.getMin() - nowMs)));
    }

    private static boolean mayExpire(Group group, String topic) {
        return group.isEmpty() || (group.isStable() && !mayBeSubscribed(group, topic));
    }

    private static boolean mayBeSubscribed(Group group, String topic) {
        return group.subscribedTopics().map(topics -> topics.contains(topic)).orElse(true);
    }

    private static long expiresAtMs(
            Group group, String topic, OffsetAndMetadata offset, long retentionMs) {
        if (!mayExpire(group, topic) || DeadLetter.isProgressGroup(group.groupId())) {
            return NEVER;
        }
        if (offset.expireTimestampMs() >= 0) {
            return offset.expireTimestampMs();
        }
        boolean hadMembers = group.isEmpty() && group.protocolType().isPresent();
        long sinceMs =
                hadMembers
                        ? Math.max(group.stateSinceMs(), offset.commitTimestampMs())
                        : offset.commitTimestampMs();
        return sinceMs + retentionMs;
    }
}
