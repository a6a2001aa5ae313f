package io.moldau.broker.group.share;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.ShareSettings;
import java.util.Map;

/// The effective coordinator settings of a share group.
///
/// @param assignmentIntervalMs the minimum time between two assignments
/// @param maxSize the maximum number of members
/// @param maxPartitions the maximum number of share partitions in the cluster
public record ShareGroupSettings(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int maxSize,
        int maxPartitions) {
    public static final ShareGroupSettings DEFAULTS =
            new ShareGroupSettings(45_000, 5_000, 1_000, 200, 100_000);

    /// The heartbeat interval of a member that waits for the next assignment.
    private static final int WAITING_INTERVAL_MS = 500;

    public static ShareGroupSettings read(BrokerConfig config) {
        return new ShareGroupSettings(
                config.getInt(ShareSettings.SESSION_TIMEOUT_MS),
                config.getInt(ShareSettings.HEARTBEAT_INTERVAL_MS),
                config.getInt(ShareSettings.ASSIGNMENT_INTERVAL_MS),
                config.getInt(ShareSettings.MAX_SIZE),
                config.getInt(ShareSettings.MAX_SHARE_PARTITIONS));
    }

    /// @param configs the group's validated overrides
    ShareGroupSettings withOverrides(Map<String, String> configs) {
        return new ShareGroupSettings(
                value(configs, "share.session.timeout.ms", sessionTimeoutMs),
                value(configs, "share.heartbeat.interval.ms", heartbeatIntervalMs),
                value(configs, "share.assignment.interval.ms", assignmentIntervalMs),
                maxSize,
                maxPartitions);
    }

    private static int value(Map<String, String> configs, String name, int defaultValue) {
        var text = configs.get(name);
        return text == null ? defaultValue : Integer.parseInt(text.trim());
    }

    int waitingIntervalMs() {
        return Math.min(WAITING_INTERVAL_MS, heartbeatIntervalMs);
    }
}
