package io.moldau.broker.replica;

import java.util.function.LongSupplier;

/// A token bucket that limits replication traffic. A transfer is never split: it may overdraw the
/// bucket, and later transfers wait until the deficit is refilled. Thread-safe.
public final class ByteRate {
    private static final int SMALLEST_PIECE = 16 * 1024;
    private static final int LARGEST_PIECE = 1024 * 1024;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final LongSupplier bytesPerSecond;
    private double left;
    private long lastNanos;

    /// @param bytesPerSecond the rate limit, which may change at any time
    public ByteRate(LongSupplier bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.lastNanos = nowNanos;
        this.left = bytesPerSecond.getAsLong();
    }

    /// Returns the time to wait before the next transfer, or 0 if it may start now.
    synchronized long delayMs(long nowNanos) {
        double rate = refill(nowNanos);
        if (left > 0) {
            return 0;
        }
        return rate < 1 ? 1_000 : Math.clamp((long) (-left / rate * 1_000) + 1, 1, 1_000);
    }

    /// Returns the transfer size that keeps the rate even over short intervals.
    int pieceBytes() {
        return Math.clamp(bytesPerSecond.getAsLong() / 8, SMALLEST_PIECE, LARGEST_PIECE);
    }

    synchronized void spend(long bytes, long nowNanos) {
        refill(nowNanos);
        left -= bytes;
    }

    /// Adds tokens for the elapsed time, up to one second's worth, and returns the current rate.
    private double refill(long nowNanos) {
        double rate = bytesPerSecond.getAsLong();
        left = Math.min(rate, left + rate * (nowNanos - lastNanos) / NANOS_PER_SECOND);
        lastNanos = nowNanos;
        return rate;
    }
}
