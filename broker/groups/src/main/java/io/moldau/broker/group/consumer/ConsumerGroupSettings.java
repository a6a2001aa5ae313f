package io.moldau.broker.group.consumer;

import java.util.Map;

/// The effective settings of a consumer group.
///
/// @param sessionTimeoutMs a member that sends no heartbeat for this long is removed
/// @param heartbeatIntervalMs the interval between a member's heartbeats
/// @param assignmentIntervalMs the minimum time between two target assignments
/// @param maxSize the maximum number of members
/// @param migration whether a group with members may change its protocol
/// @param assignors the assignors that members may request
public record ConsumerGroupSettings(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int maxSize,
        MigrationPolicy migration,
        Assignors assignors) {

    /// The heartbeat interval of a member that waits for a new target assignment or for another
    /// member to revoke partitions. It is short so that consumption resumes quickly.
    static final int WAITING_INTERVAL_MS = 500;

    public static ConsumerGroupSettings defaults() {
        return new ConsumerGroupSettings(
                45_000,
                5_000,
                1_000,
                Integer.MAX_VALUE,
                MigrationPolicy.BIDIRECTIONAL,
                Assignors.ALL);
    }

    /// @param groupConfigs the group's validated config overrides, by their Kafka names
    public ConsumerGroupSettings withOverrides(Map<String, String> groupConfigs) {
        return new ConsumerGroupSettings(
                intConfig(groupConfigs, "consumer.session.timeout.ms", sessionTimeoutMs),
                intConfig(groupConfigs, "consumer.heartbeat.interval.ms", heartbeatIntervalMs),
                intConfig(groupConfigs, "consumer.assignment.interval.ms", assignmentIntervalMs),
                maxSize,
                migration,
                assignors);
    }

    private static int intConfig(Map<String, String> groupConfigs, String name, int defaultValue) {
        var value = groupConfigs.get(name);
        return value == null ? defaultValue : Integer.parseInt(value.trim());
    }

    int waitingIntervalMs() {
        return Math.min(WAITING_INTERVAL_MS, heartbeatIntervalMs);
    }
}
