package io.moldau.broker.storage;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.shard.PeriodicScan;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanJob;
import io.moldau.log.clean.CleanSource;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.LogCleaner;
import io.moldau.log.clean.TombstoneScan;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.Segment;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules log compaction, dirtiest log first.
///
/// Every `log.cleaner.backoff.ms`, each shard reports which of its logs are due. Each log is then
/// compacted on a separate thread, which uses the log's shard only to select the segments and to
/// swap in the cleaned ones, and a second thread to sync them. The cleaner threads also search the
/// new records for tombstones. No cleaner thread exists while there is no work.
public final class LogCleanerManager implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogCleanerManager.class);

    /// How long a log is skipped after its compaction has failed.
    private static final long FAILURE_BACKOFF_MS = 300_000;

    private static final int LOGS_PER_TURN = 256;

    /// At the default dirty ratio, a byte is read for the offset map. It and a clean one are then
    /// read, and one of them is written.
    private static final double IO_PER_APPENDED_BYTE = 4;

    private record Candidate(ManagedLog managed, double dirtyRatio) {}

    private final Collection<? extends ManagedLog> logs;
    private final LogManager logManager;
    private final Shards shards;
    private final Clock clock;
    private final Supplier<CleanerLimits> limits;
    private final CleanerThrottler throttler;
    private final CleanerStats stats;
    private final SecureRandom random = new SecureRandom();
    private final Map<ManagedLog, Thread> inProgress = new HashMap<>();
    private final Queue<Candidate> waiting = new ArrayDeque<>();
    private final Map<ManagedLog, Long> failedUntilMs = new HashMap<>();
    private volatile @Nullable BackgroundRate background;
    private boolean stopped;

    /// @param logs a live view of this node's logs, which may omit those that are not compacted
    public LogCleanerManager(
            Collection<? extends ManagedLog> logs,
            LogManager logManager,
            Shards shards,
            Clock clock,
            Supplier<CleanerLimits> limits) {
        this.logs = logs;
        this.logManager = logManager;
        this.shards = shards;
        this.clock = clock;
        this.limits = limits;
        this.stats = logManager.cleanerStats();
        this.throttler = new CleanerThrottler(clock, this::bytesPerSecond);
    }

    /// Also limits the I/O by the rate of the node's background work.
    public void yieldTo(BackgroundRate rate) {
        background = rate;
    }

    private double bytesPerSecond() {
        var rate = background;
        double configured = limits.get().bytesPerSecond();
        return rate == null
                ? configured
                : Math.min(configured, IO_PER_APPENDED_BYTE * rate.bytesPerSecond());
    }

    public void start() {
        shards.ofSockets()
                .getLast()
                .repeat(
                        () -> isStopped() ? -1 : Math.max(1, limits.get().backoffMs()),
                        this::scanLogs);
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    /// Collects candidates from every shard that is not blocked, and starts the compactions.
    private void scanLogs() {
        var candidates = new ConcurrentLinkedQueue<Candidate>();
        var maxDirtyRatio = new DoubleAccumulator(Math::max, 0);
        var remainingShards = new AtomicInteger(shards.all().size());
        Runnable onScanned =
                () -> {
                    if (remainingShards.decrementAndGet() == 0) {
                        stats.onScan(maxDirtyRatio.get(), clock.monotonicNanos());
                        startCompactions(candidates);
                    }
                };
        for (var shard : shards.all()) {
            if (shard.isBlocked()) {
                onScanned.run();
                continue;
            }
            Consumer<ManagedLog> collect =
                    managed -> {
                        if (managed.shard().equals(shard)) {
                            collectIfDue(managed, candidates, maxDirtyRatio);
                        }
                    };
            shard.offer(() ->
                    new PeriodicScan(shard, LOGS_PER_TURN)
                            .start(logs.iterator(), collect, onScanned));
        }
    }

    private void collectIfDue(
            ManagedLog managed, Queue<Candidate> candidates, DoubleAccumulator maxDirtyRatio) {
        var log = managed.openLog();
        // Compaction needs additional disk space before it frees any.
        if (log == null
                || !log.config().compacts()
                || logManager.diskSpaceLevel(managed.name()) == DiskSpaceLevel.CRITICAL) {
            return;
        }
        try {
            long stableEnd = managed.finalEndOffset(log);
            long nowMs = clock.wallMs();
            var plan = log.cleaning().plan(nowMs, stableEnd, managed.replicatedEndOffset());
            maxDirtyRatio.accumulate(plan.dirtyRatio());
            if (plan.due() || log.cleaning().isScanDue(nowMs, stableEnd)) {
                candidates.add(new Candidate(managed, plan.dirtyRatio()));
            }
        } catch (UncheckedIOException e) {
            managed.fail(e);
        }
    }

    private synchronized void startCompactions(Queue<Candidate> candidates) {
        failedUntilMs.values().removeIf(until -> until < clock.monotonicMs());
        updateUncleanable();
        waiting.clear();
        candidates.stream()
                .sorted(Comparator.comparingDouble(Candidate::dirtyRatio).reversed())
                .forEach(waiting::add);
        startWaiting();
    }

    /// Returns true if it has started a thread.
    private synchronized boolean startWaiting() {
        long running = inProgress.keySet().stream().filter(log -> !log.shard().isBlocked()).count();
        int started = 0;
        while (!stopped && !waiting.isEmpty() && running + started < limits.get().threads()) {
            var managed = waiting.remove().managed();
            if (!inProgress.containsKey(managed) && !failedUntilMs.containsKey(managed)) {
                var thread =
                        DaemonThreads.named("clean-" + managed.name())
                                .unstarted(() -> clean(managed));
                inProgress.put(managed, thread);
                thread.start();
                started++;
            }
        }
        return started > 0;
    }

    @SuppressWarnings("CatchingUnchecked") // The failure is logged and compaction is retried later.
    private void clean(ManagedLog managed) {
        boolean done = false;
        try {
            done = new CompactionRun(managed).run();
        } catch (CleaningStoppedException | RejectedExecutionException e) {
            LOGGER.atDebug()
                    .addKeyValue("partition", managed.name())
                    .setCause(e)
                    .log("compaction stopped");
        } catch (RuntimeException | Error e) {
            onFailed(managed, e);
        } finally {
            synchronized (this) {
                inProgress.remove(managed);
            }
        }
        // A scan of all logs after each one would take quadratic time if thousands are due.
        if (!startWaiting() && done && !isStopped()) {
            scanLogs(); // This or another log may need more compaction.
        }
    }

    private void onFailed(ManagedLog managed, Throwable failure) {
        LOGGER.atError()
                .addKeyValue("partition", managed.name())
                .addKeyValue("retryInMs", FAILURE_BACKOFF_MS)
                .setCause(failure)
                .log("compaction failed");
        synchronized (this) {
            failedUntilMs.put(managed, clock.monotonicMs() + FAILURE_BACKOFF_MS);
            updateUncleanable();
        }
    }

    private void updateUncleanable() {
        stats.onUncleanable(failedUntilMs.keySet().stream().map(ManagedLog::name).toList());
    }

    /// One compaction of one log. Runs on a cleaner thread.
    private final class CompactionRun {
        private final ManagedLog managed;
        private @Nullable PartitionLog log;

        CompactionRun(ManagedLog managed) {
            this.managed = managed;
        }

        /// Returns false if there was nothing to compact.
        boolean run() {
            var scan = callOnShard(this::beginScan);
            if (scan != null) {
                search(scan);
            }
            var job = callOnShard(this::begin);
            if (job == null) {
                return false;
            }
            long startNanos = clock.monotonicNanos();
            var current = limits.get();
            var memory = current.perThread();
            current.account().reserve(memory.reservedBytes());
            try (var syncer =
                    Executors.newSingleThreadExecutor(
                            DaemonThreads.named("clean-sync").factory())) {
                var cleaner =
                        new LogCleaner(
                                job,
                                memory,
                                random.nextLong(),
                                throttler,
                                (group, cleaned) -> callOnShard(() -> replace(job, group, cleaned)),
                                syncer);
                finish(job, cleaner.clean(), startNanos);
                return true;
            } catch (UncheckedIOException e) {
                throw failure(e, () -> log.cleaning().isCurrent(job));
            } finally {
                current.account().release(memory.reservedBytes());
            }
        }

        /// Returns null if a compaction is due anyway, which finds the tombstones too.
        private @Nullable TombstoneScan beginScan() {
            log = managed.openLog();
            try {
                return log == null || isCompactionDue()
                        ? null
                        : log.cleaning().beginScan(clock.wallMs(), stableEnd());
            } catch (UncheckedIOException e) {
                reportError(e);
                throw e;
            }
        }

        private void search(TombstoneScan scan) {
            try {
                var tombstoneMs = scan.run(limits.get().perThread().ioBytes(), throttler);
                callOnShard(() -> {
                    if (isStillOpen()) {
                        log.cleaning().finish(scan, tombstoneMs);
                    }
                    return true;
                });
            } catch (UncheckedIOException e) {
                throw failure(e, () -> log.cleaning().isCurrent(scan));
            }
        }

        private @Nullable CleanJob begin() {
            return isStillOpen() && isCompactionDue()
                    ? log.cleaning()
                            .begin(clock.wallMs(), stableEnd(), managed.replicatedEndOffset())
                    : null;
        }

        private boolean isCompactionDue() {
            return log.cleaning()
                    .plan(clock.wallMs(), stableEnd(), managed.replicatedEndOffset())
                    .due();
        }

        private long stableEnd() {
            return managed.finalEndOffset(log);
        }

        private RuntimeException failure(UncheckedIOException error, BooleanSupplier isCurrent) {
            return callOnShard(
                            () -> isStillOpen() && isCurrent.getAsBoolean() && reportError(error))
                    ? error
                    : new CleaningStoppedException("the log was closed or truncated: " + error);
        }

        /// Reports corruption, so that the records are replicated again, or a disk error, so that
        /// the disk is checked.
        private boolean reportError(UncheckedIOException error) {
            if (error instanceof CorruptLogException corrupt) {
                managed.onCorruption(corrupt.corruption());
            } else {
                logManager.onDiskError(managed.name(), error);
            }
            return true;
        }

        private boolean isStillOpen() {
            return log != null && log.equals(managed.openLog());
        }

        private boolean replace(CleanJob job, List<CleanSource> group, Segment cleaned) {
            return isStillOpen() && log.cleaning().replace(job, group, cleaned);
        }

        private void finish(CleanJob job, LogCleaner.Result result, long startNanos) {
            boolean open =
                    callOnShard(() -> {
                        boolean stillOpen = isStillOpen();
                        if (stillOpen) {
                            log.cleaning().finish(job, result.cleanedUpTo());
                        }
                        return stillOpen;
                    });
            var directory = logManager.directoryOf(managed.name());
            var logs = directory == null ? null : directory.logs();
            if (open && logs != null) {
                logs.checkpoint();
            }
            long nanos = clock.monotonicNanos() - startNanos;
            stats.onCleaned(result, limits.get().perThread().mapBytes(), nanos);
            LOGGER.atInfo()
                    .addKeyValue("partition", managed.name())
                    .addKeyValue("upTo", result.cleanedUpTo())
                    .addKeyValue("keys", result.keys())
                    .addKeyValue("records", result.recordsRead())
                    .addKeyValue("recordsKept", result.recordsKept())
                    .addKeyValue("bytesBefore", result.bytesBefore())
                    .addKeyValue("bytesAfter", result.bytesAfter())
                    .addKeyValue("ms", nanos / 1_000_000)
                    .log("compacted log");
        }

        /// Runs a task on the log's shard and waits for the result.
        private <T> T callOnShard(Supplier<T> task) {
            try {
                return CompletableFuture.supplyAsync(task, managed.shard()).join();
            } catch (CompletionException e) {
                throw Tasks.asException(e.getCause());
            }
        }
    }

    /// Waits until all compactions have stopped. Must be called before the shards are closed.
    @Override
    public void close() {
        throttler.stop();
        Thread[] threads;
        synchronized (this) {
            stopped = true;
            threads = inProgress.values().toArray(Thread[]::new);
        }
        for (var thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
