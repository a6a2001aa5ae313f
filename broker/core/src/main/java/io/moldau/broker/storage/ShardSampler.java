package io.moldau.broker.storage;

import io.moldau.broker.shard.Shard;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Measures one shard thread for its [ShardWaits]. Confined to the thread of the [DiskWatchdog].
final class ShardSampler {
    private record Totals(
            long nanos, long busyNanos, long cpuNanos, long runnableNanos, long collectingMs) {}

    private final Shard shard;
    private final ShardWaits waits;
    private @Nullable Totals last;
    private volatile boolean isProbeQueued;

    ShardSampler(Shard shard, ShardWaits waits) {
        this.shard = shard;
        this.waits = waits;
    }

    ShardWaits waits() {
        return waits;
    }

    /// Returns the total time for which the garbage collector has paused the process.
    static long collectingMs() {
        long totalMs = 0;
        for (var collector : Collectors.PAUSING) {
            totalMs += collector.getCollectionTime();
        }
        return totalMs;
    }

    /// Loaded by the first sample, and so not during the node's start.
    private static final class Collectors {
        static final List<GarbageCollectorMXBean> PAUSING =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(collector -> !collector.getName().endsWith("Cycles"))
                        .toList();
    }

    /// Accounts for the interval since the last call.
    void sample(long collectingMs) {
        var now =
                new Totals(
                        System.nanoTime(),
                        shard.busyNanos(),
                        shard.cpuNanos(),
                        shard.runnableNanos(),
                        collectingMs);
        if (last != null) {
            waits.add(between(last, now), this::activity);
        }
        last = now;
        probe();
    }

    private ShardWaits.Interval between(Totals from, Totals to) {
        double nanos = Math.max(1, to.nanos() - from.nanos());
        long cpuNanos = to.cpuNanos() - from.cpuNanos();
        long queuedNanos = Math.max(0, to.runnableNanos() - from.runnableNanos() - cpuNanos);
        return new ShardWaits.Interval(
                isProbeQueued,
                (to.busyNanos() - from.busyNanos()) / nanos,
                cpuNanos / nanos,
                from.runnableNanos() < 0 || to.runnableNanos() < 0
                        ? Double.NaN
                        : queuedNanos / nanos,
                TimeUnit.MILLISECONDS.toNanos(to.collectingMs() - from.collectingMs()) / nanos);
    }

    /// A thread can lose its processor inside a file operation, and Linux reports that wait only
    /// once it has ended.
    private ThreadActivity activity() {
        return shard.isRunnable() ? ThreadActivity.RUNNING : ThreadActivity.of(shard.threadId());
    }

    private void probe() {
        if (isProbeQueued) {
            return;
        }
        isProbeQueued = true;
        try {
            shard.executeQuery(() -> isProbeQueued = false);
        } catch (RejectedExecutionException _) {
            isProbeQueued = false; // The node is shutting down.
        }
    }

    /// Called only for an interval that was mostly garbage collection.
    static boolean isDirectMemoryFull() {
        long directBytesMax = PlatformDependent.estimateMaxDirectMemory();
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .anyMatch(pool ->
                        pool.getName().equals("direct")
                                && pool.getTotalCapacity() > 0.9 * directBytesMax);
    }
}
