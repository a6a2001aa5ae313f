package io.moldau.broker.group;

import io.moldau.broker.group.consumer.ConsumerGroupSettings;

/// Variants of [GroupCoordinatorSettings] for tests.
public final class GroupSettingsVariants {
    private GroupSettingsVariants() {}

    public static GroupCoordinatorSettings withInitialRebalanceDelayMs(
            GroupCoordinatorSettings base, int delayMs) {
        return new GroupCoordinatorSettings(
                base.minSessionTimeoutMs(),
                base.maxSessionTimeoutMs(),
                delayMs,
                base.maxSize(),
                base.offsetMetadataMaxBytes(),
                base.offsetsRetentionMs(),
                base.keepsExpiredOffsets(),
                base.offsetsRetentionCheckIntervalMs(),
                base.consumers(),
                base.maxBytes());
    }

    public static GroupCoordinatorSettings withConsumers(
            GroupCoordinatorSettings base, ConsumerGroupSettings changed) {
        return new GroupCoordinatorSettings(
                base.minSessionTimeoutMs(),
                base.maxSessionTimeoutMs(),
                base.initialRebalanceDelayMs(),
                base.maxSize(),
                base.offsetMetadataMaxBytes(),
                base.offsetsRetentionMs(),
                base.keepsExpiredOffsets(),
                base.offsetsRetentionCheckIntervalMs(),
                changed,
                base.maxBytes());
    }

    public static GroupCoordinatorSettings withMaxSize(GroupCoordinatorSettings base, int members) {
        return new GroupCoordinatorSettings(
                base.minSessionTimeoutMs(),
                base.maxSessionTimeoutMs(),
                base.initialRebalanceDelayMs(),
                members,
                base.offsetMetadataMaxBytes(),
                base.offsetsRetentionMs(),
                base.keepsExpiredOffsets(),
                base.offsetsRetentionCheckIntervalMs(),
                base.consumers(),
                base.maxBytes());
    }
}
