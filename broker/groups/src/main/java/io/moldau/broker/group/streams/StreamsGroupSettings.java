package io.moldau.broker.group.streams;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.StreamsSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The effective settings of a streams group. Each is the broker setting `group.streams.NAME`,
/// unless the group overrides it with `streams.NAME`.
///
/// @param assignmentIntervalMs the minimum time between two target assignments
/// @param initialDelayMs how long an empty group waits for more members before it assigns tasks
/// @param taskOffsetIntervalMs the interval at which members report their changelog offsets
/// @param maxSize the maximum number of members
public record StreamsGroupSettings(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int initialDelayMs,
        int taskOffsetIntervalMs,
        int maxSize,
        Replicas replicas) {
    /// The heartbeat interval of a member that waits for topics, an assignment, a revocation or its
    /// own warm-up. It is short so that processing resumes quickly.
    private static final int WAITING_INTERVAL_MS = 500;

    /// The settings that an assignment depends on.
    ///
    /// @param standbys the number of standby tasks for each stateful task
    /// @param warmups the maximum number of warm-up tasks in the group; 0 disables warm-ups
    /// @param acceptableLag the changelog lag, in offsets, up to which a replica has caught up
    /// @param tags the client tags in which the processes that hold a task should differ
    public record Replicas(int standbys, int warmups, long acceptableLag, List<String> tags) {}

    public static StreamsGroupSettings defaults() {
        return new StreamsGroupSettings(
                45_000,
                5_000,
                1_000,
                3_000,
                60_000,
                Integer.MAX_VALUE,
                new Replicas(0, 2, 10_000, List.of()));
    }

    public static StreamsGroupSettings read(BrokerConfig config) {
        return new StreamsGroupSettings(
                config.getInt(StreamsSettings.SESSION_TIMEOUT_MS),
                config.getInt(StreamsSettings.HEARTBEAT_INTERVAL_MS),
                config.getInt(StreamsSettings.ASSIGNMENT_INTERVAL_MS),
                config.getInt(StreamsSettings.INITIAL_REBALANCE_DELAY_MS),
                config.getInt(StreamsSettings.TASK_OFFSET_INTERVAL_MS),
                config.getInt(StreamsSettings.MAX_SIZE),
                new Replicas(
                        config.getInt(StreamsSettings.NUM_STANDBY_REPLICAS),
                        config.getInt(StreamsSettings.NUM_WARMUP_REPLICAS),
                        config.getLong(StreamsSettings.ACCEPTABLE_RECOVERY_LAG),
                        config.getList(StreamsSettings.RACK_AWARE_ASSIGNMENT_TAGS)));
    }

    /// @param configs the group's validated config overrides, by their Kafka names
    StreamsGroupSettings withOverrides(Map<String, String> configs) {
        if (configs.isEmpty()) {
            return this;
        }
        var tags = configs.get("streams.rack.aware.assignment.tags");
        return new StreamsGroupSettings(
                (int) number(configs, "streams.session.timeout.ms", sessionTimeoutMs),
                (int) number(configs, "streams.heartbeat.interval.ms", heartbeatIntervalMs),
                (int) number(configs, "streams.assignment.interval.ms", assignmentIntervalMs),
                (int) number(configs, "streams.initial.rebalance.delay.ms", initialDelayMs),
                (int) number(configs, "streams.task.offset.interval.ms", taskOffsetIntervalMs),
                maxSize,
                new Replicas(
                        (int) number(configs, "streams.num.standby.replicas", replicas.standbys()),
                        (int) number(configs, "streams.num.warmup.replicas", replicas.warmups()),
                        number(
                                configs,
                                "streams.acceptable.recovery.lag",
                                replicas.acceptableLag()),
                        tags == null ? replicas.tags() : items(tags)));
    }

    private static long number(Map<String, String> configs, String name, long defaultValue) {
        var value = configs.get(name);
        return value == null ? defaultValue : Long.parseLong(value.trim());
    }

    private static List<String> items(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    int waitingIntervalMs() {
        return Math.min(WAITING_INTERVAL_MS, heartbeatIntervalMs);
    }
}
