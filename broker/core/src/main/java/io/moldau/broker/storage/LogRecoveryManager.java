package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a node's logs after an unclean shutdown, on several threads per data directory, and
/// reports the progress.
///
/// A replica of a replicated partition stays offline until its log is recovered. A sole replica
/// does not wait for its turn: the first request recovers its log immediately. The shards do no
/// other recovery work, and the logs with the most unflushed data are recovered last, so that small
/// partitions do not wait for large ones.
public final class LogRecoveryManager implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogRecoveryManager.class);
    private static final long PROGRESS_INTERVAL_MS = 5_000;

    /// An instance with no logs to recover.
    public static final LogRecoveryManager NONE =
            new LogRecoveryManager(Clock.system(), 0, _ -> LogConfig.defaults());

    private final Clock clock;
    private final int threadsPerDirectory;
    private final Function<String, LogConfig> configOf;
    private final List<DirectoryRecovery> directories = new ArrayList<>();
    private final Map<TopicPartition, DirectoryRecovery> pending = new ConcurrentHashMap<>();
    private final long startNanos;
    private volatile CountDownLatch remaining = new CountDownLatch(0);
    private volatile long totalBytes;
    private volatile boolean stopped;

    /// The recovery queue and threads of one data directory.
    private static final class DirectoryRecovery {
        final DataDir directory;
        final LogDirectory logs;
        final Queue<ManagedLog> queue = new ArrayDeque<>();
        final List<Thread> threads = new CopyOnWriteArrayList<>();

        DirectoryRecovery(DataDir directory, LogDirectory logs) {
            this.directory = directory;
            this.logs = logs;
        }

        synchronized @Nullable ManagedLog next() {
            return queue.poll();
        }
    }

    private LogRecoveryManager(
            Clock clock, int threadsPerDirectory, Function<String, LogConfig> configOf) {
        this.clock = clock;
        this.threadsPerDirectory = threadsPerDirectory;
        this.configOf = configOf;
        this.startNanos = clock.monotonicNanos();
    }

    /// Finds the logs that were not closed cleanly. They count as pending from now on; [#start]
    /// starts their recovery.
    ///
    /// @param threadsPerDirectory `num.recovery.threads.per.data.dir`
    /// @param configOf returns the log configuration for a topic name
    public static LogRecoveryManager of(
            LogManager logManager,
            Clock clock,
            int threadsPerDirectory,
            Function<String, LogConfig> configOf) {
        var recovery = new LogRecoveryManager(clock, threadsPerDirectory, configOf);
        for (var directory : logManager.directories()) {
            var logs = directory.logs();
            if (logs != null && !logs.cleanShutdown()) {
                var work = new DirectoryRecovery(directory, logs);
                recovery.directories.add(work);
                logManager
                        .partitionsIn(directory)
                        .forEach(name -> recovery.pending.put(name, work));
            }
        }
        return recovery;
    }

    /// Returns true if the partition's log has not been recovered yet. Thread-safe.
    public boolean isPending(TopicPartition name) {
        return pending.containsKey(name);
    }

    /// Removes a partition that is no longer assigned to this node, so that a new partition of the
    /// same name does not count as pending. Thread-safe.
    public void remove(TopicPartition name) {
        pending.remove(name);
    }

    /// Starts the recovery on background threads.
    ///
    /// @param logs this node's logs
    public void start(Map<TopicPartition, ? extends ManagedLog> logs) {
        pending.keySet().retainAll(logs.keySet());
        if (pending.isEmpty()) {
            return;
        }
        remaining = new CountDownLatch(pending.size());
        pending.forEach((name, work) -> work.queue.add(logs.get(name)));
        DaemonThreads.named("recovery").start(this::run);
    }

    private void run() {
        try {
            totalBytes = directories.stream().mapToLong(LogRecoveryManager::sort).sum();
            directories.forEach(this::startThreads);
            while (!remaining.await(PROGRESS_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                if (stopped) {
                    return;
                }
                LOGGER.atInfo().log(progressMessage());
            }
            LOGGER.atInfo()
                    .addKeyValue("bytes", totalBytes)
                    .addKeyValue("ms", elapsedMs())
                    .log("recovered logs after an unclean shutdown");
        } catch (InterruptedException e) {
            LOGGER.atDebug().setCause(e).log("log recovery interrupted");
        }
    }

    /// Sorts the queue by the bytes to recover, smallest first, and returns their total.
    private static long sort(DirectoryRecovery work) {
        var sizes = new HashMap<ManagedLog, Long>();
        work.queue.forEach(log -> sizes.put(log, work.logs.bytesToRecover(log.name())));
        var sorted = new ArrayList<>(work.queue);
        sorted.sort(Comparator.comparing(sizes::get));
        work.queue.clear();
        work.queue.addAll(sorted);
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private void startThreads(DirectoryRecovery work) {
        int count = Math.min(threadsPerDirectory, work.queue.size());
        for (int i = 0; i < count; i++) {
            var name = "recover-%s-%s".formatted(work.directory.root().getFileName(), i);
            work.threads.add(DaemonThreads.named(name).start(() -> recoverQueued(work)));
        }
    }

    private void recoverQueued(DirectoryRecovery work) {
        for (var next = work.next(); next != null && !stopped; next = work.next()) {
            recover(work, next);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // This thread must continue with the remaining logs.
    private void recover(DirectoryRecovery work, ManagedLog log) {
        var name = log.name();
        try {
            work.logs.preloadLog(name, log.topicId(), configOf.apply(name.topic()));
        } catch (RuntimeException | Error e) { // The next open gets the same error.
            LOGGER.atWarn().addKeyValue("partition", name).setCause(e).log("failed to recover log");
        } finally {
            pending.remove(name);
            log.onRecovered();
            remaining.countDown();
        }
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }

    /// Returns the number of logs in the directory that have not been recovered yet. Thread-safe.
    public int remainingLogs(DataDir directory) {
        return (int)
                pending.values().stream().filter(work -> work.directory.equals(directory)).count();
    }

    /// Describes the progress, or returns an empty string if all logs are recovered. Thread-safe.
    public String progressMessage() {
        long logs = remaining.getCount();
        if (logs == 0) {
            return "";
        }
        long done =
                Math.min(
                        totalBytes,
                        directories.stream().mapToLong(w -> w.logs.bytesRecovered()).sum());
        var estimate =
                done == 0
                        ? ""
                        : ", about %s s left"
                                .formatted(elapsedMs() * (totalBytes - done) / done / 1_000 + 1);
        return "Recovering logs after an unclean shutdown: %s remaining, %s of %s MB read%s."
                .formatted(logs, done >> 20, totalBytes >> 20, estimate);
    }

    /// Waits for the recoveries in progress. The remaining logs are recovered at the next start.
    @Override
    public void close() {
        stopped = true;
        try {
            for (var work : directories) {
                for (var thread : work.threads) {
                    thread.join();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
