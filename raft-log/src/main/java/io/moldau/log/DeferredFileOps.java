package io.moldau.log;

import io.moldau.env.Tasks;
import java.io.UncheckedIOException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A queue of file operations that a log defers to a background thread, so that the shard thread
/// does not block on the disk. Examples are renaming deleted segments and writing producer
/// snapshots. The operations run in submission order.
///
/// A crash may lose pending operations. The log then finds more files than it needs and schedules
/// the operations again.
public final class DeferredFileOps {
    private static final Logger LOGGER = LoggerFactory.getLogger(DeferredFileOps.class);

    private final Executor backgroundExecutor;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ReentrantLock runLock = new ReentrantLock();
    private volatile boolean abandoned;

    /// @param backgroundExecutor runs tasks that may block on the disk
    DeferredFileOps(Executor backgroundExecutor) {
        this.backgroundExecutor = backgroundExecutor;
    }

    public void add(Runnable task) {
        tasks.add(task);
        schedule();
    }

    /// Schedules the pending operations on the background executor, including one that failed
    /// earlier.
    void schedule() {
        if (!tasks.isEmpty()) {
            backgroundExecutor.execute(() ->
                    Tasks.runSafely(this::runPending, LOGGER, "deferred file operation failed"));
        }
    }

    /// Runs the pending operations on the calling thread, so that the files match the log's
    /// in-memory state.
    ///
    /// @throws UncheckedIOException if an operation fails
    public void runPending() {
        runLock.lock();
        try {
            for (var task = tasks.peek(); task != null && !abandoned; task = tasks.peek()) {
                task.run();
                tasks.remove();
            }
        } catch (UncheckedIOException e) {
            if (!abandoned) { // An abandoned log's directory may have been renamed.
                throw e;
            }
        } finally {
            runLock.unlock();
        }
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    /// Discards the pending operations because the log was released. Does not wait for a running
    /// operation.
    void abandon() {
        abandoned = true;
    }

    /// Returns true if an operation is running.
    public boolean isRunning() {
        return runLock.isLocked();
    }

    /// Waits for the operation that was running when the log was released.
    public void awaitTermination() {
        abandon();
        runPending();
    }
}
