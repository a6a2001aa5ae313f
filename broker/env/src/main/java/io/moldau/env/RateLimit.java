package io.moldau.env;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/// A token bucket that limits a rate per second and allows recently unused quota as a burst.
///
/// Its only state is the time up to which the quota has been consumed, which is in the future while
/// the limit is exceeded. The long-term rate is exact regardless of the size of individual amounts.
/// All times are values of [Clock#monotonicNanos()]. Thread-safe and lock-free.
public final class RateLimit {
    /// Caps the throttle time, so that no client is throttled indefinitely.
    private static final long THROTTLE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    /// More than 70 years, and low enough that adding it to a time preserves the order of times.
    private static final long UNCAPPED_NANOS = Long.MAX_VALUE / 4;

    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosPerUnit;
    private final long burstNanos;
    private final long throttleNanosMax;
    private final AtomicLong consumedUntilNanos;
    private final DoubleAdder recordedAmount = new DoubleAdder();
    private final LongAdder throttles = new LongAdder();
    private final LongAdder recordedThrottleMs = new LongAdder();

    /// The totals of [#record] and [#tryRecord].
    ///
    /// @param throttles the calls that returned a throttle time
    public record Totals(double amount, long throttles, long throttleMs) {}

    /// Creates a full bucket whose throttle time is at most one hour.
    ///
    /// @param burstMs the longest time for which unused quota accumulates
    public RateLimit(double perSecond, long burstMs, long nowNanos) {
        this(perSecond, TimeUnit.MILLISECONDS.toNanos(burstMs), THROTTLE_NANOS_MAX, nowNanos);
    }

    private RateLimit(double perSecond, long burstNanos, long throttleNanosMax, long nowNanos) {
        this.nanosPerUnit = NANOS_PER_SECOND / perSecond;
        this.burstNanos = burstNanos;
        this.throttleNanosMax = throttleNanosMax;
        this.consumedUntilNanos = new AtomicLong(nowNanos - burstNanos);
    }

    /// Creates a full bucket with no limit on the throttle time.
    public static RateLimit uncapped(double perSecond, long burstMs, long nowNanos) {
        return new RateLimit(
                perSecond, TimeUnit.MILLISECONDS.toNanos(burstMs), UNCAPPED_NANOS, nowNanos);
    }

    /// Returns a bucket with another rate and the same [available][#available] amount, up to its
    /// burst size. A deficit is therefore repaid at the new rate.
    public RateLimit withRate(double perSecond, long nowNanos) {
        var changed = new RateLimit(perSecond, burstNanos, throttleNanosMax, nowNanos);
        double carried = Math.min(available(nowNanos), changed.available(nowNanos));
        changed.consumedUntilNanos.set(changed.advance(nowNanos, -carried, nowNanos));
        return changed;
    }

    /// Records usage, even if it exceeds the limit.
    ///
    /// @return the throttle time in milliseconds, or 0 if the usage is within the limit
    public long record(double amount, long nowNanos) {
        recordedAmount.add(amount);
        return recordThrottle(reserve(amount, nowNanos) - nowNanos);
    }

    private long recordThrottle(long nanos) {
        long throttleMs = toThrottleMs(nanos);
        if (throttleMs > 0) {
            throttles.increment();
            recordedThrottleMs.add(throttleMs);
        }
        return throttleMs;
    }

    public Totals totals() {
        return new Totals(recordedAmount.sum(), throttles.sum(), recordedThrottleMs.sum());
    }

    /// Like [#record], but returns the time in nanoseconds from which the usage is within the
    /// limit.
    public long reserve(double amount, long nowNanos) {
        while (true) {
            long before = consumedUntilNanos.get();
            long after = advance(before, amount, nowNanos);
            if (consumedUntilNanos.compareAndSet(before, after)) {
                return after;
            }
        }
    }

    /// Records usage only if the limit is not already exceeded.
    ///
    /// @return 0 if the usage was recorded; otherwise the throttle time in milliseconds
    public long tryRecord(double amount, long nowNanos) {
        while (true) {
            long before = consumedUntilNanos.get();
            if (before - nowNanos > 0) {
                return recordThrottle(before - nowNanos);
            }
            if (consumedUntilNanos.compareAndSet(before, advance(before, amount, nowNanos))) {
                recordedAmount.add(amount);
                return 0;
            }
        }
    }

    /// Returns the remaining throttle time in milliseconds.
    public long throttleMs(long nowNanos) {
        return toThrottleMs(consumedUntilNanos.get() - nowNanos);
    }

    /// Returns the amount that may be used now without throttling; negative if the limit is
    /// exceeded.
    public double available(long nowNanos) {
        return Math.min(nowNanos - consumedUntilNanos.get(), burstNanos) / nanosPerUnit;
    }

    /// Returns the amount that the rate allows in the given time.
    public double amountIn(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms) / nanosPerUnit;
    }

    /// Returns true if the bucket is full, which makes it equivalent to a new one.
    public boolean isFull(long nowNanos) {
        return nowNanos - consumedUntilNanos.get() >= burstNanos;
    }

    private long advance(long before, double amount, long nowNanos) {
        long from = Math.max(before - nowNanos, -burstNanos);
        double throttleNanos = Math.min(from + amount * nanosPerUnit, (double) throttleNanosMax);
        return nowNanos + (long) throttleNanos;
    }

    private static long toThrottleMs(long nanos) {
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
    }
}
