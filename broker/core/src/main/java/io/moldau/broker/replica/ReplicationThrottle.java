package io.moldau.broker.replica;

import io.moldau.env.RateLimit;
import java.util.function.LongSupplier;

/// Limits the copying of records to a configured rate, by default with a burst of one second. A
/// transfer is never split: it may exceed the limit, and later transfers wait until the deficit is
/// repaid. Thread-safe.
public final class ReplicationThrottle {
    private static final int CHUNK_BYTES_MIN = 16 * 1024;
    private static final int CHUNK_BYTES_MAX = 1024 * 1024;
    private static final long BURST_MS = 1_000;

    /// Limits the delay, so that a change of the rate takes effect within a second.
    private static final long DELAY_MS_MAX = 1_000;

    private final LongSupplier bytesPerSecond;
    private long rate;
    private RateLimit limit;
    private long lastUsedNanos;

    /// @param bytesPerSecond the rate limit, which may change at any time
    public ReplicationThrottle(LongSupplier bytesPerSecond, long nowNanos) {
        this(bytesPerSecond, BURST_MS, nowNanos);
    }

    public ReplicationThrottle(LongSupplier bytesPerSecond, long burstMs, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.rate = bytesPerSecond.getAsLong();
        this.limit = RateLimit.uncapped((double) Math.max(1, rate), burstMs, nowNanos);
        this.lastUsedNanos = nowNanos;
    }

    /// Returns the time to wait before the next transfer, or 0 if it may start now.
    public synchronized long delayMs(long nowNanos) {
        updateRate(nowNanos);
        return rate < 1 ? DELAY_MS_MAX : Math.min(limit.throttleMs(nowNanos), DELAY_MS_MAX);
    }

    /// Returns the transfer size that keeps the rate even over short intervals.
    int chunkBytes() {
        return Math.clamp(bytesPerSecond.getAsLong() / 8, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
    }

    public synchronized void consume(long bytes, long nowNanos) {
        updateRate(nowNanos);
        limit.record((double) bytes, nowNanos);
    }

    /// Applies a changed rate from the previous use on.
    private void updateRate(long nowNanos) {
        long configured = bytesPerSecond.getAsLong();
        if (configured != rate) {
            rate = configured;
            limit = limit.withRate((double) Math.max(1, rate), lastUsedNanos);
        }
        lastUsedNanos = nowNanos;
    }
}
