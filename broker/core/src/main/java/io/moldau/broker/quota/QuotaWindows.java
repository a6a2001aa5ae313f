package io.moldau.broker.quota;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.QuotaSettings;

/// The sampling windows of quotas, from `quota.window.num` and `quota.window.size.seconds`. Unused
/// quota accumulates as a burst allowance over all windows except the current one.
///
/// @param mutationNum the number of windows for controller mutations
public record QuotaWindows(int num, int sizeSeconds, int mutationNum, int mutationSizeSeconds) {
    private static final int MS_PER_SECOND = 1000;

    public static QuotaWindows read(BrokerConfig config) {
        return new QuotaWindows(
                config.getInt(QuotaSettings.QUOTA_WINDOW_NUM),
                config.getInt(QuotaSettings.QUOTA_WINDOW_SIZE_SECONDS),
                config.getInt(QuotaSettings.CONTROLLER_QUOTA_WINDOW_NUM),
                config.getInt(QuotaSettings.CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS));
    }

    long burstMs() {
        return Math.max(1, num - 1) * sizeMs();
    }

    long sizeMs() {
        return (long) sizeSeconds * MS_PER_SECOND;
    }

    long mutationBurstMs() {
        return (long) mutationNum * mutationSizeSeconds * MS_PER_SECOND;
    }
}
