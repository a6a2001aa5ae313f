package io.moldau.broker.group;

import io.moldau.broker.group.classic.ClassicGroupSettings;
import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.MigrationPolicy;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/// The broker settings of the group coordinator.
///
/// @param maxSize the maximum number of members of a classic group
/// @param offsetsRetentionMs how long the offsets of an empty group are retained
/// @param maxBytes the maximum size of the member metadata and assignments of a classic group
/// @param consumers the defaults for consumer groups, which group configs can override
public record GroupCoordinatorSettings(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int maxSize,
        int offsetMetadataMaxBytes,
        long offsetsRetentionMs,
        long offsetsRetentionCheckIntervalMs,
        ConsumerGroupSettings consumers,
        int maxBytes) {

    private static final int DEFAULT_MAX_BYTES = 1_048_588;

    /// Settings with the default `maxBytes`.
    public GroupCoordinatorSettings(
            int minSessionTimeoutMs,
            int maxSessionTimeoutMs,
            int initialRebalanceDelayMs,
            int maxSize,
            int offsetMetadataMaxBytes,
            long offsetsRetentionMs,
            long offsetsRetentionCheckIntervalMs,
            ConsumerGroupSettings consumers) {
        this(
                minSessionTimeoutMs,
                maxSessionTimeoutMs,
                initialRebalanceDelayMs,
                maxSize,
                offsetMetadataMaxBytes,
                offsetsRetentionMs,
                offsetsRetentionCheckIntervalMs,
                consumers,
                DEFAULT_MAX_BYTES);
    }

    public static GroupCoordinatorSettings defaults() {
        return new GroupCoordinatorSettings(
                6_000,
                1_800_000,
                3_000,
                Integer.MAX_VALUE,
                4_096,
                TimeUnit.DAYS.toMillis(7),
                600_000,
                ConsumerGroupSettings.defaults());
    }

    /// Reads the settings by their Kafka names.
    ///
    /// @param migration `group.consumer.migration.policy`
    /// @param assignors `group.consumer.assignors`
    public static GroupCoordinatorSettings read(
            ToLongFunction<String> setting, String migration, List<String> assignors) {
        return new GroupCoordinatorSettings(
                (int) setting.applyAsLong("group.min.session.timeout.ms"),
                (int) setting.applyAsLong("group.max.session.timeout.ms"),
                (int) setting.applyAsLong("group.initial.rebalance.delay.ms"),
                (int) setting.applyAsLong("group.max.size"),
                (int) setting.applyAsLong("offset.metadata.max.bytes"),
                TimeUnit.MINUTES.toMillis(setting.applyAsLong("offsets.retention.minutes")),
                setting.applyAsLong("offsets.retention.check.interval.ms"),
                new ConsumerGroupSettings(
                        (int) setting.applyAsLong("group.consumer.session.timeout.ms"),
                        (int) setting.applyAsLong("group.consumer.heartbeat.interval.ms"),
                        (int) setting.applyAsLong("group.consumer.assignment.interval.ms"),
                        (int) setting.applyAsLong("group.consumer.max.size"),
                        MigrationPolicy.of(migration),
                        Assignors.of(assignors)));
    }

    /// Kafka stores a group in one record of `__consumer_offsets`, so operators raise that topic's
    /// `max.message.bytes` for large groups. The same setting raises the limit here; it never
    /// lowers it.
    public GroupCoordinatorSettings withMaxMessageBytes(int bytes) {
        return new GroupCoordinatorSettings(
                minSessionTimeoutMs,
                maxSessionTimeoutMs,
                initialRebalanceDelayMs,
                maxSize,
                offsetMetadataMaxBytes,
                offsetsRetentionMs,
                offsetsRetentionCheckIntervalMs,
                consumers,
                Math.clamp(bytes, DEFAULT_MAX_BYTES, ClassicGroupSettings.LARGEST_MAX_BYTES));
    }

    public ClassicGroupSettings classic() {
        return new ClassicGroupSettings(
                minSessionTimeoutMs,
                maxSessionTimeoutMs,
                initialRebalanceDelayMs,
                maxSize,
                maxBytes);
    }

    /// Describes a size above [#maxBytes] and the remedy.
    public String sizeExceeded(long bytes) {
        return classic().sizeExceeded(bytes);
    }
}
