package io.moldau.broker.quota;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// A token bucket that limits a rate per second and allows recently unused quota as a burst.
///
/// Its only state is the time up to which the quota has been consumed, which is in the future while
/// the limit is exceeded. The long-term rate is exact regardless of the size of individual amounts.
/// Thread-safe and lock-free.
public final class RateLimit {
    /// Caps the throttle time, so that no client is throttled indefinitely.
    private static final long THROTTLE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosPerUnit;
    private final long burstNanos;
    private final AtomicLong consumedUntilNanos;

    /// @param burstMs the longest time for which unused quota accumulates
    RateLimit(double perSecond, long burstMs, long nowNanos) {
        this.nanosPerUnit = NANOS_PER_SECOND / perSecond;
        this.burstNanos = TimeUnit.MILLISECONDS.toNanos(burstMs);
        this.consumedUntilNanos = new AtomicLong(nowNanos - burstNanos);
    }

    /// Records usage, even if it exceeds the limit.
    ///
    /// @return the throttle time in milliseconds, or 0 if the usage is within the limit
    long record(double amount, long nowNanos) {
        while (true) {
            long before = consumedUntilNanos.get();
            long after = advance(before, amount, nowNanos);
            if (consumedUntilNanos.compareAndSet(before, after)) {
                return toThrottleMs(after - nowNanos);
            }
        }
    }

    /// Records usage only if the limit is not already exceeded.
    ///
    /// @return 0 if the usage was recorded; otherwise the throttle time in milliseconds
    long tryRecord(double amount, long nowNanos) {
        while (true) {
            long before = consumedUntilNanos.get();
            if (before - nowNanos > 0) {
                return toThrottleMs(before - nowNanos);
            }
            if (consumedUntilNanos.compareAndSet(before, advance(before, amount, nowNanos))) {
                return 0;
            }
        }
    }

    /// Returns the remaining throttle time in milliseconds.
    long throttleMs(long nowNanos) {
        return toThrottleMs(consumedUntilNanos.get() - nowNanos);
    }

    /// Returns the amount that may be used now without throttling; negative if the limit is
    /// exceeded.
    double available(long nowNanos) {
        return Math.min(nowNanos - consumedUntilNanos.get(), burstNanos) / nanosPerUnit;
    }

    /// Returns the amount that the rate allows in the given time.
    double amountIn(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms) / nanosPerUnit;
    }

    /// Returns true if the bucket is full, which makes it equivalent to a new one.
    boolean isFull(long nowNanos) {
        return nowNanos - consumedUntilNanos.get() >= burstNanos;
    }

    private long advance(long before, double amount, long nowNanos) {
        long from = Math.max(before - nowNanos, -burstNanos);
        double throttleNanos = Math.min(from + amount * nanosPerUnit, (double) THROTTLE_NANOS_MAX);
        return nowNanos + (long) throttleNanos;
    }

    private static long toThrottleMs(long nanos) {
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
    }
}
