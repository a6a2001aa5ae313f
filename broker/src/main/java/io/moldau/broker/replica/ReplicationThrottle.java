package io.moldau.broker.replica;

import java.util.function.LongSupplier;

/// A token bucket that limits replication traffic. A transfer is never split: it may overdraw the
/// bucket, and later transfers wait until the deficit is refilled. Thread-safe.
public final class ReplicationThrottle {
    private static final int CHUNK_BYTES_MIN = 16 * 1024;
    private static final int CHUNK_BYTES_MAX = 1024 * 1024;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final LongSupplier bytesPerSecond;
    private double tokens;
    private long lastRefillNanos;

    /// @param bytesPerSecond the rate limit, which may change at any time
    public ReplicationThrottle(LongSupplier bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.lastRefillNanos = nowNanos;
        this.tokens = bytesPerSecond.getAsLong();
    }

    /// Returns the time to wait before the next transfer, or 0 if it may start now.
    synchronized long delayMs(long nowNanos) {
        double rate = refill(nowNanos);
        if (tokens > 0) {
            return 0;
        }
        return rate < 1 ? 1_000 : Math.clamp((long) (-tokens / rate * 1_000) + 1, 1, 1_000);
    }

    /// Returns the transfer size that keeps the rate even over short intervals.
    int chunkBytes() {
        return Math.clamp(bytesPerSecond.getAsLong() / 8, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
    }

    synchronized void consume(long bytes, long nowNanos) {
        refill(nowNanos);
        tokens -= bytes;
    }

    /// Adds tokens for the elapsed time, up to one second's worth, and returns the current rate.
    private double refill(long nowNanos) {
        double rate = bytesPerSecond.getAsLong();
        tokens = Math.min(rate, tokens + rate * (nowNanos - lastRefillNanos) / NANOS_PER_SECOND);
        lastRefillNanos = nowNanos;
        return rate;
    }
}
