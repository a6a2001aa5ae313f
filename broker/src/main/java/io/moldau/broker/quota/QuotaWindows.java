package io.moldau.broker.quota;

import java.util.function.ToIntFunction;

/// The sampling windows of quotas, from `quota.window.num` and `quota.window.size.seconds`. Unused
/// quota accumulates as a burst allowance over all windows except the current one.
///
/// @param mutationNum the number of windows for controller mutations
public record QuotaWindows(int num, int sizeSeconds, int mutationNum, int mutationSizeSeconds) {
    private static final int MS_PER_SECOND = 1000;

    public static QuotaWindows read(ToIntFunction<String> settings) {
        return new QuotaWindows(
                settings.applyAsInt("quota.window.num"),
                settings.applyAsInt("quota.window.size.seconds"),
                settings.applyAsInt("controller.quota.window.num"),
                settings.applyAsInt("controller.quota.window.size.seconds"));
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
