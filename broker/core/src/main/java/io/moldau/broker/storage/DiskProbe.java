package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskProgress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// A disk operation of the [DiskWatchdog], of which at most one instance is running. The time that
/// it takes is a wait of its directory; the time until a thread starts it is not.
final class DiskProbe {
    static final long INTERVAL_MS = 200;

    private final DiskProgress progress;
    private final Executor executor;
    private final Runnable task;
    private final long graceMs;
    private volatile boolean isPending;

    /// @param graceMs the time that the operation may take before it counts as waiting
    DiskProbe(DataDir directory, Executor executor, Runnable task, long graceMs) {
        this.progress = directory.progress();
        this.executor = executor;
        this.task = task;
        this.graceMs = graceMs;
    }

    /// Starts the operation unless the previous one is still running.
    void send() {
        if (isPending) {
            return;
        }
        isPending = true;
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException _) {
            isPending = false; // The node is shutting down.
        }
    }

    private void run() {
        var operation = progress.begin(graceMs);
        try {
            task.run();
        } finally {
            operation.end();
            isPending = false;
        }
    }
}
