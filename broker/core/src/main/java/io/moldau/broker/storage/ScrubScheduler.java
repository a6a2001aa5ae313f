package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.log.PartitionLog;
import io.moldau.log.ScrubTicket;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.ScrubPosition;
import io.moldau.log.segment.LogCorruption;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically reads all flushed segments at a limited rate, to detect silent corruption. The
/// reads run on one thread per directory; the shards only select what to read and apply the result.
///
/// The progress is saved in each data directory, so that scrubbing resumes after a restart.
public final class ScrubScheduler implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ScrubScheduler.class);
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final long INITIAL_DELAY_MS_MAX = 60_000;
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Collection<? extends ManagedLog> managedLogs;
    private final LogManager logManager;
    private final Clock clock;
    private final long intervalMs;
    private final long bytesPerSecond;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Map<LogDirectory, Long> lastSaveNanos = new ConcurrentHashMap<>();

    ScrubScheduler(
            Collection<? extends ManagedLog> managedLogs,
            LogManager logManager,
            Clock clock,
            long intervalMs,
            long bytesPerSecond) {
        this.managedLogs = managedLogs;
        this.logManager = logManager;
        this.clock = clock;
        this.intervalMs = intervalMs;
        this.bytesPerSecond = Math.max(1, bytesPerSecond / logManager.directories().size());
    }

    /// @param managedLogs a live view of this node's logs
    /// @param intervalMs `log.scrub.interval.ms`: the delay between the end of one round and the
    ///   next; negative disables scrubbing
    /// @param bytesPerSecond `log.scrub.bytes.per.second`, which the directories share equally
    public static ScrubScheduler start(
            Collection<? extends ManagedLog> managedLogs,
            LogManager logManager,
            Clock clock,
            long intervalMs,
            long bytesPerSecond) {
        var scrubber =
                new ScrubScheduler(managedLogs, logManager, clock, intervalMs, bytesPerSecond);
        if (intervalMs >= 0) {
            for (var directory : logManager.directories()) {
                scrubber.schedule(directory, Math.min(intervalMs, INITIAL_DELAY_MS_MAX));
            }
        }
        return scrubber;
    }

    /// Uses a platform thread, because a virtual one that waits for a disk blocks its carrier.
    private void schedule(DataDir directory, long delayMs) {
        CompletableFuture.delayedExecutor(
                        delayMs, TimeUnit.MILLISECONDS, DaemonThreads.named("scrub")::start)
                .execute(() -> run(directory));
    }

    private void run(DataDir directory) {
        try {
            if (!isClosedAfter(0)) {
                schedule(directory, Math.max(1, scrubIfDue(directory)));
            }
        } catch (RejectedExecutionException | InterruptedException stopping) {
            LOGGER.atDebug().setCause(stopping).log("log scrubbing stopped");
        }
    }

    private boolean isClosedAfter(long delayMs) throws InterruptedException {
        return closing.await(delayMs, TimeUnit.MILLISECONDS);
    }

    /// Scrubs the directory if a round is due. Returns the delay until the next round.
    private long scrubIfDue(DataDir directory) throws InterruptedException {
        var logs = directory.logs();
        if (logs == null || !directory.isOnline()) {
            return intervalMs;
        }
        long dueInMs = logs.scrubPosition().dueInMs(clock.wallMs(), intervalMs);
        if (dueInMs == 0 && scrubDirectory(directory, logs)) {
            savePosition(logs, ScrubPosition.ended(clock.wallMs()), true);
            return intervalMs;
        }
        return dueInMs;
    }

    /// Scrubs the rest of the current round. Returns false if the node is shutting down.
    boolean scrubDirectory(DataDir directory, LogDirectory logs) throws InterruptedException {
        var startPosition = logs.scrubPosition();
        var directoryLogs =
                managedLogs.stream()
                        .filter(log -> directory.equals(logManager.directoryOf(log.name())))
                        .sorted(Comparator.comparing(ManagedLog::name, ScrubPosition.ORDER))
                        .toList();
        for (var log : directoryLogs) {
            long from = startPosition.startOf(log.name());
            if (from >= 0 && !scrub(log, from, logs)) {
                return false;
            }
        }
        return true;
    }

    private boolean scrub(ManagedLog log, long from, LogDirectory logs)
            throws InterruptedException {
        for (var ticket = begin(log, from); ticket != null; ) {
            var last = ticket;
            try (last) {
                if (!read(last)) {
                    return false;
                }
            } catch (UncheckedIOException error) {
                LOGGER.atWarn()
                        .addKeyValue("partition", log.name())
                        .setCause(error)
                        .log("failed to scrub log");
                return true;
            }
            logManager.onScrubbed(last.sizeBytes());
            log.shard().execute(() -> complete(log, last));
            savePosition(logs, logs.scrubPosition().at(log.name(), last.endOffset()), false);
            ticket = begin(log, last.endOffset());
        }
        return true;
    }

    /// @param force true to save immediately; otherwise the position is saved at most every few
    ///   seconds
    private void savePosition(LogDirectory logs, ScrubPosition position, boolean force) {
        long nowNanos = clock.monotonicNanos();
        if (!force
                && nowNanos - lastSaveNanos.computeIfAbsent(logs, _ -> nowNanos)
                        < SAVE_INTERVAL_NANOS) {
            return;
        }
        lastSaveNanos.put(logs, nowNanos);
        try {
            logs.saveScrubPosition(position);
        } catch (UncheckedIOException error) {
            LOGGER.atDebug().setCause(error).log("failed to save the scrub position");
        }
    }

    private static @Nullable ScrubTicket begin(ManagedLog log, long from)
            throws InterruptedException {
        Supplier<@Nullable ScrubTicket> task =
                () -> log.<@Nullable ScrubTicket>query(open -> begin(open, from), null);
        try {
            return CompletableFuture.supplyAsync(task, log.shard())
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
        } catch (CompletionException error) {
            LOGGER.atDebug()
                    .setCause(error)
                    .log("failed to start scrubbing a log; skipping it in this round");
            return null;
        }
    }

    private static @Nullable ScrubTicket begin(PartitionLog open, long fromOffset) {
        long from = Math.max(fromOffset, open.logStartOffset());
        var closed = open.scrubber().begin(from);
        return closed != null ? closed : open.scrubber().beginTail(from);
    }

    private static void complete(ManagedLog log, ScrubTicket ticket) {
        var corruption =
                log.<@Nullable LogCorruption>query(open -> open.scrubber().complete(ticket), null);
        if (corruption != null) {
            log.onCorruption(corruption);
        }
    }

    /// Returns false if the node is shutting down.
    private boolean read(ScrubTicket ticket) throws InterruptedException {
        long pauseMs = Math.max(1, CHUNK_BYTES * 1_000L / bytesPerSecond);
        while (ticket.read(CHUNK_BYTES)) {
            if (isClosedAfter(pauseMs)) {
                return false;
            }
        }
        return !isClosedAfter(Math.min(pauseMs, ticket.sizeBytes() * 1_000L / bytesPerSecond));
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
