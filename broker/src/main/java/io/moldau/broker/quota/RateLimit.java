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
    private static final long OWED_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosEach;
    private final long savedNanosMax;
    private final AtomicLong usedUpTo;

    /// @param savedMsMax the longest time for which unused quota accumulates
    RateLimit(double perSecond, long savedMsMax, long nowNanos) {
        this.nanosEach = NANOS_PER_SECOND / perSecond;
        this.savedNanosMax = TimeUnit.MILLISECONDS.toNanos(savedMsMax);
        this.usedUpTo = new AtomicLong(nowNanos - savedNanosMax);
    }

    /// Records usage, even if it exceeds the limit.
    ///
    /// @return the throttle time in milliseconds, or 0 if the usage is within the limit
    long use(double amount, long nowNanos) {
        while (true) {
            long before = usedUpTo.get();
            long after = after(before, amount, nowNanos);
            if (usedUpTo.compareAndSet(before, after)) {
                return owedMs(after - nowNanos);
            }
        }
    }

    /// Records usage only if the limit is not already exceeded.
    ///
    /// @return 0 if the usage was recorded; otherwise the throttle time in milliseconds
    long tryUse(double amount, long nowNanos) {
        while (true) {
            long before = usedUpTo.get();
            if (before - nowNanos > 0) {
                return owedMs(before - nowNanos);
            }
            if (usedUpTo.compareAndSet(before, after(before, amount, nowNanos))) {
                return 0;
            }
        }
    }

    /// Returns the remaining throttle time in milliseconds.
    long pauseMs(long nowNanos) {
        return owedMs(usedUpTo.get() - nowNanos);
    }

    /// Returns the amount that may be used now without throttling; negative if the limit is
    /// exceeded.
    double available(long nowNanos) {
        return Math.min(nowNanos - usedUpTo.get(), savedNanosMax) / nanosEach;
    }

    /// Returns the amount that the rate allows in the given time.
    double amountIn(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms) / nanosEach;
    }

    /// Returns true if the bucket is full, which makes it equivalent to a new one.
    boolean isRested(long nowNanos) {
        return nowNanos - usedUpTo.get() >= savedNanosMax;
    }

    private long after(long before, double amount, long nowNanos) {
        long from = Math.max(before - nowNanos, -savedNanosMax);
        double owed = Math.min(from + amount * nanosEach, (double) OWED_NANOS_MAX);
        return nowNanos + (long) owed;
    }

    private static long owedMs(long nanos) {
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
    }
}
