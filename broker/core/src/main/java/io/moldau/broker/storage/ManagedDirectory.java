package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.RateLimitedLogger;
import io.moldau.log.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// A data directory with the executors for its disk and the number of its partitions.
final class ManagedDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger(ManagedDirectory.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);

    /// Leaves the directory's other threads available for flushes.
    private static final int CONCURRENT_OPENS_MAX = 4;

    /// Leaves the other threads available for reading ahead.
    private static final int CONCURRENT_SEARCHES_MAX = 4;

    final DataDir dir;
    final DiskExecutor flusher;
    final DiskExecutor prefetcher;
    final Executor openExecutor;
    final Executor searchExecutor;

    /// Creating a log waits for no disk, so more threads would only take processors from requests.
    final Executor createExecutor;

    final CoalescedWrite logStartCheckpoint;

    /// Guarded by the [LogManager].
    int partitions;

    ManagedDirectory(DataDir dir, DiskExecutor flusher, DiskExecutor prefetcher) {
        this.prefetcher = prefetcher;
        this.dir = dir;
        this.flusher = flusher;
        this.openExecutor = new ConcurrencyLimitedExecutor(flusher, CONCURRENT_OPENS_MAX);
        this.searchExecutor = new ConcurrencyLimitedExecutor(prefetcher, CONCURRENT_SEARCHES_MAX);
        this.createExecutor = new ConcurrencyLimitedExecutor(flusher, 1);
        this.logStartCheckpoint =
                new CoalescedWrite(
                        this::executeWrite,
                        () -> runIfOnline(dir, LogDirectory::checkpointLogStarts));
        var logs = dir.logs();
        if (logs != null) {
            logs.setBackgroundExecutor(flusher);
        }
    }

    /// Runs a flush or a checkpoint. The shards outlive [#flusher] during a shutdown, and a
    /// rejection would fail a healthy log, so they then run the task themselves.
    void executeWrite(Runnable task) {
        try {
            flusher.execute(task);
        } catch (RejectedExecutionException _) {
            task.run();
        }
    }

    /// @throws UncheckedIOException if the directory is offline
    LogDirectory logs() {
        return logsOf(dir);
    }

    /// @throws UncheckedIOException if the directory is offline
    static LogDirectory logsOf(DataDir directory) {
        var logs = directory.logs();
        if (logs == null || !directory.isOnline()) {
            throw new UncheckedIOException(
                    new IOException(
                            "the data directory %s is offline: %s"
                                    .formatted(directory.root(), directory.failure())));
        }
        return logs;
    }

    /// Runs a maintenance step if the directory is online, and reports disk errors to the
    /// directory. May block on the disk.
    static void runIfOnline(DataDir directory, Consumer<LogDirectory> step) {
        if (!directory.isOnline()) {
            return;
        }
        try {
            step.accept(logsOf(directory));
        } catch (UncheckedIOException error) {
            FAILURES.event(directory.toString())
                    .addKeyValue("directory", directory)
                    .setCause(error)
                    .log("data directory maintenance failed");
            switch (directory.classify(error)) {
                case FULL -> directory.onFull();
                case FAILED -> directory.requestProbe();
                case TOO_MANY_FILES -> {
                    // The next run retries.
                }
            }
        }
    }
}
