package io.moldau.broker.storage;

import io.moldau.env.Clock;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.IoThrottler;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;

/// Limits the total I/O rate of all cleaner threads, and stops them at shutdown. Thread-safe.
final class CleanerThrottler implements IoThrottler {
    private static final long PARK_NANOS_MAX = 50_000_000;

    private final Clock clock;
    private final DoubleSupplier bytesPerSecond;
    private long throttledUntilNanos;
    private volatile boolean stopped;

    CleanerThrottler(Clock clock, DoubleSupplier bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.throttledUntilNanos = clock.monotonicNanos();
    }

    void stop() {
        stopped = true;
    }

    @Override
    public void maybeThrottle(int bytes) {
        long until = reserve(bytes);
        while (!stopped && clock.monotonicNanos() < until) {
            LockSupport.parkNanos(this, Math.min(until - clock.monotonicNanos(), PARK_NANOS_MAX));
        }
        if (stopped) {
            throw new CleaningStoppedException("the node is shutting down");
        }
    }

    /// Accounts for the bytes and returns the time until which the caller must wait.
    private synchronized long reserve(int bytes) {
        double nanos = bytes / bytesPerSecond.getAsDouble() * 1e9;
        // Idle time does not accumulate as credit.
        long from = Math.max(throttledUntilNanos, clock.monotonicNanos());
        throttledUntilNanos = from + (long) Math.min(nanos, 1e15);
        return throttledUntilNanos;
    }
}
