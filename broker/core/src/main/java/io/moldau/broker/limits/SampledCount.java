package io.moldau.broker.limits;

import io.moldau.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// An estimate of a count that is too expensive to take for every request: the last sample plus
/// what was admitted since. Thread-safe.
final class SampledCount {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Below half of the limit, a sample may be this many times older.
    private static final int AGE_FACTOR_FAR_FROM_LIMIT = 10;

    private final Clock clock;
    private final AtomicLong estimate = new AtomicLong();
    private volatile long lastSample;
    private volatile long sampledNanos;

    SampledCount(Clock clock) {
        this.clock = clock;
        this.sampledNanos = clock.monotonicNanos() - AGE_FACTOR_FAR_FROM_LIMIT * MAX_AGE_NANOS;
    }

    /// Returns true if a new sample should be taken before `amount` is admitted.
    boolean isStale(long amount, long limit) {
        int factor = estimate.get() + amount <= limit / 2 ? AGE_FACTOR_FAR_FROM_LIMIT : 1;
        return clock.monotonicNanos() - sampledNanos >= factor * MAX_AGE_NANOS;
    }

    void update(long sample) {
        lastSample = sample;
        estimate.set(sample);
        sampledNanos = clock.monotonicNanos();
    }

    boolean fits(long amount, long limit) {
        return amount == 0 || estimate.get() + amount <= limit;
    }

    /// Returns true if `amount` would not fit even without what was admitted since the last sample.
    boolean exceedsSample(long amount, long limit) {
        return lastSample + amount > limit;
    }

    void add(long amount) {
        if (amount != 0) {
            estimate.addAndGet(amount);
        }
    }
}
