package io.moldau.env;

import org.jspecify.annotations.NullMarked;

/// A delay that doubles with each failure, up to a maximum. It uses no clock and no randomness, so
/// pure classes and the simulator can use it. Not thread-safe.
@NullMarked
public final class ExponentialBackoff {
    private final long delayMsMin;
    private final long delayMsMax;
    private long delayMs;

    public ExponentialBackoff(long delayMsMin, long delayMsMax) {
        this.delayMsMin = delayMsMin;
        this.delayMsMax = delayMsMax;
        this.delayMs = delayMsMin;
    }

    /// Returns a delay after the given number of doublings, or [Long#MAX_VALUE] if it overflows.
    /// For callers that count the failures themselves. Neither argument may be negative.
    public static long doubled(long delay, int doublings) {
        boolean fits = delay == 0 || doublings < Long.numberOfLeadingZeros(delay);
        return fits ? delay << doublings : Long.MAX_VALUE;
    }

    /// Returns what [#nextDelayMs] would, without recording a failure.
    public long delayMs() {
        return delayMs;
    }

    /// Records a failure, and returns the delay before the next attempt.
    public long nextDelayMs() {
        long currentMs = delayMs;
        delayMs = Math.min(doubled(currentMs, 1), delayMsMax);
        return currentMs;
    }

    /// Makes the next failure the first one.
    public void reset() {
        delayMs = delayMsMin;
    }
}
