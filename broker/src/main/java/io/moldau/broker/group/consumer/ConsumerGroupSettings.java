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

    /// @param ofGroup the group's validated config overrides, by their Kafka names
    public ConsumerGroupSettings with(Map<String, String> ofGroup) {
        return new ConsumerGroupSettings(
                of(ofGroup, "consumer.session.timeout.ms", sessionTimeoutMs),
                of(ofGroup, "consumer.heartbeat.interval.ms", heartbeatIntervalMs),
                of(ofGroup, "consumer.assignment.interval.ms", assignmentIntervalMs),
                maxSize,
                migration,
                assignors);
    }

    private static int of(Map<String, String> ofGroup, String name, int otherwise) {
        var set = ofGroup.get(name);
        return set == null ? otherwise : Integer.parseInt(set.strip());
    }

    int waitingIntervalMs() {
        return Math.min(WAITING_INTERVAL_MS, heartbeatIntervalMs);
    }
}
