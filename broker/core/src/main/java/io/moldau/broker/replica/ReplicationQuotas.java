package io.moldau.broker.replica;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Limits the rate at which out-of-sync replicas catch up, so that reassignments leave bandwidth
/// for clients. Uses the Kafka configs that `kafka-reassign-partitions --throttle` sets.
///
/// @param overridesOf returns the config overrides for a topic name
/// @param leaderRate `leader.replication.throttled.rate`, in bytes per second
/// @param followerRate `follower.replication.throttled.rate`, in bytes per second
/// @param moveRate `balancer.throttle.bytes.per.second`, for replicas that the balancer is adding
public record ReplicationQuotas(
        Function<String, Map<String, String>> overridesOf,
        LongSupplier leaderRate,
        LongSupplier followerRate,
        LongSupplier moveRate) {
    public static final ReplicationQuotas NONE =
            new ReplicationQuotas(_ -> Map.of(), () -> Long.MAX_VALUE, () -> Long.MAX_VALUE);

    private static final String LEADER = "leader.replication.throttled.replicas";
    private static final String FOLLOWER = "follower.replication.throttled.replicas";

    /// Creates quotas that limit only the listed replicas.
    public ReplicationQuotas(
            Function<String, Map<String, String>> overridesOf,
            LongSupplier leaderRate,
            LongSupplier followerRate) {
        this(overridesOf, leaderRate, followerRate, () -> Long.MAX_VALUE);
    }

    /// Returns true if `nodeId` is throttled as the leader of the partition.
    boolean isLeaderThrottled(String topic, int partition, int nodeId) {
        return isListed(overridesOf.apply(topic).get(LEADER), partition, nodeId);
    }

    /// Returns true if `nodeId` is throttled as a follower of the partition.
    boolean isFollowerThrottled(String topic, int partition, int nodeId) {
        return isListed(overridesOf.apply(topic).get(FOLLOWER), partition, nodeId);
    }

    private static boolean isListed(String replicas, int partition, int nodeId) {
        if (replicas == null || replicas.isBlank()) {
            return false;
        }
        var replica = partition + ":" + nodeId;
        return replicas.strip().equals("*")
                || Arrays.stream(replicas.split(",", -1))
                        .anyMatch(listed -> listed.strip().equals(replica));
    }
}
