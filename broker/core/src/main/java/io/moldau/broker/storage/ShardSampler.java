package io.moldau.broker.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.broker.shard.Shard;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /// The status file of the thread, on Linux, once a probe has run.
    private volatile @Nullable Path status;

    /// Confined to the shard thread.
    private boolean hasLookedUpStatus;

    ShardSampler(Shard shard, ShardWaits waits) {
        this.shard = shard;
        this.waits = waits;
    }

    ShardWaits waits() {
        return waits;
    }

    /// Returns the total time for which the garbage collector has paused the process.
    static long collectingMs() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles")) // Concurrent work.
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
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
        return isRunnable() ? ThreadActivity.RUNNING : ThreadActivity.of(shard.threadId());
    }

    private boolean isRunnable() {
        var file = status;
        try {
            return file != null && Files.readString(file, ISO_8859_1).contains(") R ");
        } catch (IOException _) {
            return false; // The thread has exited, or no file descriptor is free.
        }
    }

    private void probe() {
        if (isProbeQueued) {
            return;
        }
        isProbeQueued = true;
        try {
            shard.executeQuery(this::onProbe);
        } catch (RejectedExecutionException _) {
            isProbeQueued = false; // The node is shutting down.
        }
    }

    private void onProbe() {
        if (!hasLookedUpStatus) {
            hasLookedUpStatus = true;
            status = statusOfCurrentThread();
        }
        isProbeQueued = false;
    }

    private static @Nullable Path statusOfCurrentThread() {
        try {
            return Path.of("/proc/thread-self/stat").toRealPath();
        } catch (IOException _) {
            return null;
        }
    }
}
