package io.moldau.broker.storage;

import io.moldau.env.Clock;
import io.moldau.env.RateLimit;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.IoThrottler;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;

/// Limits the total I/O rate of all cleaner threads, and stops them at shutdown. Thread-safe.
final class CleanerThrottler implements IoThrottler {
    private static final long PARK_NANOS_MAX = 50_000_000;

    /// The time that the I/O itself and the work on its bytes take counts toward the pause.
    /// Otherwise even a limit far above the disk's rate would slow the cleaner down.
    private static final long CREDIT_MS_MAX = 20;

    private final Clock clock;
    private final DoubleSupplier bytesPerSecond;

    /// Counts seconds of I/O at the configured rate, because that rate may change. Idle time
    /// accumulates as credit only up to [#CREDIT_MS_MAX].
    private final RateLimit ioSeconds;

    private volatile boolean stopped;

    CleanerThrottler(Clock clock, DoubleSupplier bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.ioSeconds = RateLimit.uncapped(1, CREDIT_MS_MAX, clock.monotonicNanos());
    }

    void stop() {
        stopped = true;
    }

    @Override
    public void maybeThrottle(int bytes) {
        long until =
                ioSeconds.reserve(bytes / bytesPerSecond.getAsDouble(), clock.monotonicNanos());
        while (!stopped && clock.monotonicNanos() < until) {
            LockSupport.parkNanos(this, Math.min(until - clock.monotonicNanos(), PARK_NANOS_MAX));
        }
        if (stopped) {
            throw new CleaningStoppedException("the node is shutting down");
        }
    }
}
