package io.moldau.broker.group;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.group.classic.ClassicGroupSettings;
import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.metadata.MetadataCommand.GroupCommand;
import java.util.concurrent.TimeUnit;

/// The broker settings of the group coordinator.
///
/// @param maxSize the maximum number of members of a classic group
/// @param offsetsRetentionMs how long the offsets of an empty group are retained
/// @param keepsExpiredOffsets false if offsets are deleted when they expire
/// @param maxBytes the maximum size of the member metadata and assignments of a classic group
/// @param consumers the defaults for consumer groups, which group configs can override
public record GroupCoordinatorSettings(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int maxSize,
        int offsetMetadataMaxBytes,
        long offsetsRetentionMs,
        boolean keepsExpiredOffsets,
        long offsetsRetentionCheckIntervalMs,
        ConsumerGroupSettings consumers,
        int maxBytes) {

    private static final int DEFAULT_MAX_BYTES = 1_048_588;

    public static GroupCoordinatorSettings defaults() {
        return new GroupCoordinatorSettings(
                6_000,
                1_800_000,
                3_000,
                Integer.MAX_VALUE,
                4_096,
                TimeUnit.DAYS.toMillis(7),
                true,
                600_000,
                ConsumerGroupSettings.defaults(),
                DEFAULT_MAX_BYTES);
    }

    public static GroupCoordinatorSettings read(BrokerConfig config) {
        return new GroupCoordinatorSettings(
                config.getInt(GroupSettings.MIN_SESSION_TIMEOUT_MS),
                config.getInt(GroupSettings.MAX_SESSION_TIMEOUT_MS),
                config.getInt(GroupSettings.INITIAL_REBALANCE_DELAY_MS),
                config.getInt(GroupSettings.MAX_SIZE),
                config.getInt(GroupSettings.OFFSET_METADATA_MAX_BYTES),
                TimeUnit.MINUTES.toMillis(config.getLong(GroupSettings.OFFSETS_RETENTION_MINUTES)),
                !config.isSet(GroupSettings.OFFSETS_RETENTION_MINUTES),
                config.getLong(GroupSettings.OFFSETS_RETENTION_CHECK_INTERVAL_MS),
                new ConsumerGroupSettings(
                        config.getInt(GroupSettings.CONSUMER_SESSION_TIMEOUT_MS),
                        config.getInt(GroupSettings.CONSUMER_HEARTBEAT_INTERVAL_MS),
                        config.getInt(GroupSettings.CONSUMER_ASSIGNMENT_INTERVAL_MS),
                        config.getInt(GroupSettings.CONSUMER_MAX_SIZE),
                        MigrationPolicy.of(
                                config.getString(GroupSettings.CONSUMER_MIGRATION_POLICY)),
                        Assignors.of(config.getList(GroupSettings.CONSUMER_ASSIGNORS))),
                config.getInt(GroupSettings.OFFSETS_TOPIC_COMPRESSION_CODEC) != 0
                        ? GroupCommand.COMPRESSIBLE_BYTES_MAX
                        : DEFAULT_MAX_BYTES);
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
                keepsExpiredOffsets,
                offsetsRetentionCheckIntervalMs,
                consumers,
                Math.max(maxBytes, Math.min(bytes, ClassicGroupSettings.LARGEST_MAX_BYTES)));
    }

    public boolean allowsSessionTimeout(int timeoutMs) {
        return timeoutMs >= minSessionTimeoutMs && timeoutMs <= maxSessionTimeoutMs;
    }

    public ClassicGroupSettings classic() {
        return new ClassicGroupSettings(initialRebalanceDelayMs, maxSize, maxBytes);
    }

    /// Describes a size above [#maxBytes] and the remedy.
    public String sizeExceeded(long bytes) {
        return classic().sizeExceeded(bytes);
    }
}
