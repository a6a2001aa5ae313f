package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskProgress;
import io.moldau.broker.shard.Shard;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A task of the [DiskWatchdog], of which at most one instance is running. The time that it takes
/// is a wait of its directory, unless the thread that should run it is busy.
final class DiskProbe {
    static final long INTERVAL_MS = 200;

    private static final long UNKNOWN = -1;

    /// Decides how much of an interval was not a wait for the disk, from two readings of a clock.
    @FunctionalInterface
    private interface Exclusion {
        long ms(long previousNanos, long nanos);
    }

    private final DiskProgress progress;
    private final Executor executor;
    private final Runnable task;
    private final LongSupplier clock;
    private final Exclusion exclusion;
    private long graceMs;
    private long limitMs = Long.MAX_VALUE;
    private DiskProgress.Operation last;
    private long lastNanos;

    private DiskProbe(
            DataDir directory,
            Executor executor,
            Runnable task,
            LongSupplier clock,
            Exclusion exclusion) {
        this.progress = directory.progress();
        this.executor = executor;
        this.task = task;
        this.clock = clock;
        this.exclusion = exclusion;
    }

    /// Measures an operation on the directory.
    ///
    /// @param graceMs the time that the operation may take before it counts as waiting
    static DiskProbe ofOperation(
            DataDir directory, Executor executor, Runnable operation, long graceMs) {
        var probe = new DiskProbe(directory, executor, operation, () -> UNKNOWN, (_, _) -> 0);
        probe.graceMs = graceMs;
        return probe;
    }

    /// Measures the shard's current task. An interval in which the shard has used CPU time counts
    /// only a quarter: the shard is then busy or short of CPU time, but one task must not hold it
    /// for ever.
    static DiskProbe ofCurrentTask(DataDir directory, Shard shard) {
        return new DiskProbe(
                directory,
                shard::executeQuery,
                () -> {},
                shard::cpuNanos,
                (previous, now) ->
                        previous != UNKNOWN && now != previous ? INTERVAL_MS * 3 / 4 : 0);
    }

    /// Measures the shard's queue, which grows if the disk delays every write a little. Time in
    /// which the thread has run or waited for a CPU does not count, nor any time if that is
    /// unknown.
    ///
    /// @param limitMs the longest wait to report, because such a shard is slow but not stalled
    static DiskProbe ofQueue(DataDir directory, Shard shard, long limitMs) {
        var probe =
                new DiskProbe(
                        directory,
                        shard,
                        () -> {},
                        shard::runnableNanos,
                        (previous, now) ->
                                previous == UNKNOWN || now == UNKNOWN
                                        ? INTERVAL_MS
                                        : TimeUnit.NANOSECONDS.toMillis(now - previous));
        probe.limitMs = limitMs;
        return probe;
    }

    /// Starts the task, or accounts for one more interval if it is still running.
    void send() {
        if (last != null && last.isRunning()) {
            long previousNanos = lastNanos;
            lastNanos = clock.getAsLong();
            last.exclude(exclusion.ms(previousNanos, lastNanos));
            return;
        }
        var operation = progress.begin();
        operation.exclude(graceMs);
        operation.limit(limitMs);
        last = operation;
        lastNanos = UNKNOWN;
        try {
            executor.execute(() -> {
                try {
                    task.run();
                } finally {
                    operation.end();
                }
            });
        } catch (RejectedExecutionException _) {
            operation.end(); // The node is shutting down.
        }
    }
}
