package io.moldau.broker.storage;

import io.moldau.broker.shard.Shard;

/// Adds up the short waits of a shard whose disk delays every write a little. No single task of
/// such a shard takes long, but a request needs several and queues behind those of others.
///
/// The sum grows while the thread is blocked in its tasks for more than half of the time, and
/// shrinks otherwise. Blocked means neither running nor waiting for a CPU.
final class ShardWaits {
    private final Shard shard;
    private final long limitMs;
    private long lastNanos;
    private long lastBusyNanos;
    private long lastRunnableNanos = -1;
    private long sumMs;

    /// @param limitMs the highest sum, because such a shard is slow but not stalled
    ShardWaits(Shard shard, long limitMs) {
        this.shard = shard;
        this.limitMs = limitMs;
    }

    /// Returns the sum after one more interval; always 0 if the system lacks the statistics.
    long sample() {
        long nowNanos = System.nanoTime();
        long busyNanos = shard.busyNanos();
        long runnableNanos = shard.runnableNanos();
        double blocked = 0;
        if (lastRunnableNanos >= 0 && runnableNanos >= 0) {
            long blockedNanos = (busyNanos - lastBusyNanos) - (runnableNanos - lastRunnableNanos);
            blocked = (double) blockedNanos / Math.max(1, nowNanos - lastNanos);
        }
        lastNanos = nowNanos;
        lastBusyNanos = busyNanos;
        lastRunnableNanos = runnableNanos;
        sumMs =
                Math.clamp(
                        sumMs + Math.round((2 * blocked - 1) * DiskProbe.INTERVAL_MS), 0, limitMs);
        return sumMs;
    }
}
