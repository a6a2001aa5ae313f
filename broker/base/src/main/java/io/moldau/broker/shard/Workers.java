package io.moldau.broker.shard;

import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// One thread per core for the computations that the shards pass on. They need no closing, because
/// they exit when they are idle. Thread-safe.
final class Workers implements Executor {
    private static final long IDLE_SECONDS = 10;

    private final Executor pool = DaemonThreads.computePool("worker", IDLE_SECONDS);
    private final Clock clock;
    private final AtomicLong uncountedNanos = new AtomicLong();
    private LongSupplier otherNanos = () -> 0;
    private long lastOtherNanos;
    private double countedNanos;
    private double lastShardNanos;
    private long lastCountNanos;

    Workers(Clock clock) {
        this.clock = clock;
        this.lastCountNanos = clock.monotonicNanos();
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> {
            long startNanos = clock.monotonicNanos();
            try {
                task.run();
            } finally {
                uncountedNanos.addAndGet(clock.monotonicNanos() - startNanos);
            }
        });
    }

    /// See [Shards#countBusyTimeOf].
    synchronized void countBusyTimeOf(LongSupplier totalNanos) {
        otherNanos = totalNanos;
    }

    /// Returns the busy time of an average shard as if the shards had done the workers' tasks, as
    /// Kafka's request handlers do. It grows no faster than the time.
    ///
    /// @param shardNanos the average of the shards' own busy times
    synchronized double addBusyTime(double shardNanos, int shards) {
        long nowNanos = clock.monotonicNanos();
        long totalOtherNanos = otherNanos.getAsLong();
        uncountedNanos.addAndGet(totalOtherNanos - lastOtherNanos);
        lastOtherNanos = totalOtherNanos;
        double idleNanos = (nowNanos - lastCountNanos) - (shardNanos - lastShardNanos);
        countedNanos += Math.clamp(idleNanos, 0, (double) uncountedNanos.getAndSet(0) / shards);
        lastCountNanos = nowNanos;
        lastShardNanos = shardNanos;
        return shardNanos + countedNanos;
    }
}
