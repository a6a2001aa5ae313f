package io.moldau.broker.quota;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds how much of something is used in a second; what was not used lately may be used on top.
///
/// A token bucket, whose whole state is the moment up to which the rate is used up: that lies in
/// the future when too much was. Over any longer time the rate is kept exactly, however large the
/// single uses are. Thread-safe, without a lock.
public final class RateLimit {
    /// What is owed beyond this is forgotten: no client is shut out for good.
    private static final long OWED_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosEach;
    private final long savedNanosMax;
    private final AtomicLong usedUpTo;

    /// @param savedMsMax for how long the rate is saved up while it is not used
    RateLimit(double perSecond, long savedMsMax, long nowNanos) {
        this.nanosEach = NANOS_PER_SECOND / perSecond;
        this.savedNanosMax = TimeUnit.MILLISECONDS.toNanos(savedMsMax);
        this.usedUpTo = new AtomicLong(nowNanos - savedNanosMax);
    }

    /// Counts what was used, allowed or not.
    ///
    /// @return how many milliseconds without any use bring the rate back; 0 if it is kept
    long use(double amount, long nowNanos) {
        while (true) {
            long before = usedUpTo.get();
            long after = after(before, amount, nowNanos);
            if (usedUpTo.compareAndSet(before, after)) {
                return owedMs(after - nowNanos);
            }
        }
    }

    /// Counts the use only if nothing is owed.
    ///
    /// @return 0 if it was counted, else how many milliseconds to wait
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

    /// For how many milliseconds nothing may be used.
    long pauseMs(long nowNanos) {
        return owedMs(usedUpTo.get() - nowNanos);
    }

    /// Returns the amount that may be used now without a pause; negative if the limit is exceeded.
    double available(long nowNanos) {
        return Math.min(nowNanos - usedUpTo.get(), savedNanosMax) / nanosEach;
    }

    /// Returns the amount that the rate allows in the given time.
    double amountIn(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms) / nanosEach;
    }

    /// Whether all is as if it had never been used.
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
