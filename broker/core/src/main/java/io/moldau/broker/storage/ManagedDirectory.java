package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replica.JournalBatcher;
import io.moldau.broker.shard.Shard;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A data directory with the executors for its disk and the number of its partitions.
final class ManagedDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger(ManagedDirectory.class);

    /// Leaves the directory's other threads available for flushes.
    private static final int CONCURRENT_OPENS_MAX = 4;

    /// Leaves the other threads available for reading ahead.
    private static final int CONCURRENT_SEARCHES_MAX = 4;

    private static final int CONCURRENT_TRUNCATIONS_MAX = 2;

    /// How long an operation on a log's files may take before it counts as a wait for the disk.
    private static final long GRACE_MS = 1_000;

    /// 10 MB/s, the slowest recovery that does not count as such a wait.
    private static final long RECOVERED_BYTES_PER_MS = 10_000;

    private static final int POOL_THREADS = 8;

    /// The share of a contended core that the threads of a pool get.
    enum Priority {
        NORMAL,
        LOW
    }

    /// Creates one of the thread pools of a directory.
    @FunctionalInterface
    interface ExecutorFactory {
        DiskExecutor create(DataDir directory, String name, int threads, Priority priority);
    }

    final DataDir dir;
    private final DiskExecutor flusher;

    /// Acknowledgements wait for these two, so they have no other tasks.
    private final DiskExecutor syncer;

    private final DiskExecutor journalWriter;

    private final DiskExecutor creator;

    private final Map<Shard, JournalBatcher> journalBatchers = new ConcurrentHashMap<>();
    final DiskExecutor prefetcher;
    final Executor openExecutor;
    final Executor searchExecutor;

    /// A partition waits for its truncation, so that does not queue behind opens and deletions.
    final Executor truncateExecutor;

    /// Creating a log waits for no disk, so more threads would only take processors from requests.
    /// Many new logs wait until the node has applied their topics, which the response waits for.
    final Executor createExecutor;

    final CoalescedWrite logStartCheckpoint;

    /// Guarded by the [LogManager].
    int partitions;

    ManagedDirectory(DataDir dir, ExecutorFactory executors) {
        this.dir = dir;
        this.flusher = executors.create(dir, "flush", POOL_THREADS, Priority.NORMAL);
        this.prefetcher = executors.create(dir, "prefetch", POOL_THREADS, Priority.NORMAL);
        this.syncer = executors.create(dir, "sync", POOL_THREADS, Priority.NORMAL);
        this.journalWriter = executors.create(dir, "journal", 1, Priority.NORMAL);
        this.creator = executors.create(dir, "create", 1, Priority.LOW);
        this.openExecutor = new ConcurrencyLimitedExecutor(flusher, CONCURRENT_OPENS_MAX);
        this.searchExecutor = new ConcurrencyLimitedExecutor(prefetcher, CONCURRENT_SEARCHES_MAX);
        var truncations = new ConcurrencyLimitedExecutor(flusher, CONCURRENT_TRUNCATIONS_MAX);
        this.truncateExecutor = task -> truncations.execute(() -> runAwaited(0, task));
        this.createExecutor =
                new BurstDelayingExecutor(
                        new ConcurrencyLimitedExecutor(creator, 1),
                        flusher.timer(BurstDelayingExecutor.INTERVAL_MS));
        this.logStartCheckpoint =
                new CoalescedWrite(
                        this::executeWrite,
                        () -> runIfOnline(dir, LogDirectory::checkpointLogStarts));
        var logs = dir.logs();
        if (logs != null) {
            logs.setBackgroundExecutor(flusher);
            // After a start, each log may have one; they must not take all threads from flushes.
            logs.setScanExecutor(new ConcurrencyLimitedExecutor(flusher, 1));
        }
    }

    /// Runs an operation that a partition waits for, so that the directory stalls if it hangs.
    private void runAwaited(long bytesToRecover, Runnable task) {
        var operation = dir.progress().begin(GRACE_MS + bytesToRecover / RECOVERED_BYTES_PER_MS);
        try {
            task.run();
        } finally {
            operation.end();
        }
    }

    /// Like [#runAwaited], for the opening of a log, which may have to be recovered.
    void runAwaitedOpen(TopicPartition name, Runnable open) {
        var bytes = new AtomicLong();
        runAwaited(0, () -> bytes.set(logs().bytesToRecover(name)));
        runAwaited(bytes.get(), open);
    }

    /// Runs a checkpoint, or a flush that nothing waits for.
    void executeWrite(Runnable task) {
        executeOrRun(flusher, task);
    }

    /// Runs a flush that an acknowledgement waits for.
    void executeSync(Runnable task) {
        executeOrRun(syncer, task);
    }

    /// The shards outlive the executors during a shutdown, and a rejection would fail a healthy
    /// log, so they then run the task themselves.
    private static void executeOrRun(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            task.run();
        }
    }

    void enableJournal() {
        var logs = dir.logs();
        if (logs != null) {
            logs.journal().enable(task -> executeOrRun(journalWriter, task), dir.syncTimes()::add);
        }
    }

    JournalBatcher journalBatcher(Shard shard) {
        var journal = Objects.requireNonNull(dir.logs()).journal();
        return journalBatchers.computeIfAbsent(shard, _ -> new JournalBatcher(shard, dir, journal));
    }

    /// Waits for the tasks in progress.
    void close() {
        var logs = dir.logs();
        if (logs != null) {
            logs.setBackgroundExecutor(Runnable::run); // Closing the directory blocks anyway.
        }
        Stream.of(creator, prefetcher, journalWriter, syncer, flusher).forEach(DiskExecutor::close);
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
            RepetitionLimiter.atWarn(LOGGER, "data directory maintenance failed", directory)
                    .addKeyValue("directory", directory)
                    .setCause(error)
                    .log();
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
