package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskProgress;
import io.moldau.broker.shard.Shard;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/// A task of the [DiskWatchdog], of which at most one instance is running. The time that it takes
/// is a wait of its directory, unless the thread that should run it is busy.
final class DiskProbe {
    static final long INTERVAL_MS = 200;

    private static final long NOT_READ = Long.MIN_VALUE;

    private final DiskProgress progress;
    private final Executor executor;
    private final Runnable task;
    private final LongSupplier cpuNanos;
    private final long graceMs;
    private DiskProgress.Operation last;
    private long lastCpuNanos;

    private DiskProbe(
            DataDir directory,
            Executor executor,
            Runnable task,
            LongSupplier cpuNanos,
            long graceMs) {
        this.progress = directory.progress();
        this.executor = executor;
        this.task = task;
        this.cpuNanos = cpuNanos;
        this.graceMs = graceMs;
    }

    /// Measures an operation on the directory.
    ///
    /// @param graceMs the time that the operation may take before it counts as waiting
    static DiskProbe ofOperation(
            DataDir directory, Executor executor, Runnable operation, long graceMs) {
        return new DiskProbe(directory, executor, operation, () -> 0, graceMs);
    }

    /// Measures the shard's current task. An interval in which the shard has used CPU time counts
    /// only a quarter: the shard is then busy or short of CPU time, but one task must not hold it
    /// for ever.
    static DiskProbe ofCurrentTask(DataDir directory, Shard shard) {
        return new DiskProbe(directory, shard::executeQuery, () -> {}, shard::cpuNanos, 0);
    }

    /// Starts the task, or accounts for one more interval if it is still running.
    void send() {
        if (last != null && last.isRunning()) {
            long previousCpuNanos = lastCpuNanos;
            lastCpuNanos = cpuNanos.getAsLong();
            // The first interval has no earlier reading of its own, and counts in full.
            if (previousCpuNanos != NOT_READ && lastCpuNanos != previousCpuNanos) {
                last.exclude(INTERVAL_MS * 3 / 4);
            }
            return;
        }
        var operation = progress.begin();
        operation.exclude(graceMs);
        last = operation;
        lastCpuNanos = NOT_READ;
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
