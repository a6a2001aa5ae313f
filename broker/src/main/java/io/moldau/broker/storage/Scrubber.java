package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.log.LogDirectory;
import io.moldau.log.PartitionLog;
import io.moldau.log.ScrubPosition;
import io.moldau.log.ScrubTicket;
import io.moldau.log.segment.LogDamage;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically reads all flushed segments at a limited rate, to detect silent corruption. The
/// reads run on a separate thread; the shards only select what to read and apply the result.
///
/// The progress is saved in each data directory, so that scrubbing resumes after a restart.
public final class Scrubber implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Scrubber.class);
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final long FIRST_AFTER_MS_MAX = 60_000;
    private static final long NOTE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Collection<? extends ManagedLog> managed;
    private final LogStore store;
    private final Clock clock;
    private final long everyMs;
    private final long bytesPerSecond;
    private final CountDownLatch closing = new CountDownLatch(1);
    private long notedAtNanos;

    Scrubber(
            Collection<? extends ManagedLog> managed,
            LogStore store,
            Clock clock,
            long everyMs,
            long bytesPerSecond) {
        this.managed = managed;
        this.store = store;
        this.clock = clock;
        this.everyMs = everyMs;
        this.bytesPerSecond = bytesPerSecond;
        this.notedAtNanos = clock.monotonicNanos();
    }

    /// @param managed a live view of this node's logs
    /// @param everyMs `log.scrub.interval.ms`: the delay between the end of one round and the next;
    ///     negative disables scrubbing
    /// @param bytesPerSecond `log.scrub.bytes.per.second`
    public static Scrubber start(
            Collection<? extends ManagedLog> managed,
            LogStore store,
            Clock clock,
            long everyMs,
            long bytesPerSecond) {
        var scrubber = new Scrubber(managed, store, clock, everyMs, bytesPerSecond);
        if (everyMs >= 0) {
            Thread.ofVirtual().name("scrub").start(scrubber::run);
        }
        return scrubber;
    }

    private void run() {
        try {
            long delayMs = Math.min(everyMs, FIRST_AFTER_MS_MAX);
            while (!isClosedAfter(delayMs)) {
                long nextMs = everyMs;
                for (var directory : store.directories()) {
                    nextMs = Math.min(nextMs, tend(directory));
                }
                delayMs = Math.max(1, nextMs);
            }
        } catch (RejectedExecutionException | InterruptedException stopping) {
            LOGGER.atDebug().setCause(stopping).log("log scrubbing stopped");
        }
    }

    private boolean isClosedAfter(long delayMs) throws InterruptedException {
        return closing.await(delayMs, TimeUnit.MILLISECONDS);
    }

    /// Scrubs the directory if a round is due. Returns the delay until the next round.
    private long tend(DataDir directory) throws InterruptedException {
        var logs = directory.logs();
        if (logs == null || !directory.isOnline()) {
            return everyMs;
        }
        long dueInMs = logs.scrubPosition().dueInMs(clock.wallMs(), everyMs);
        if (dueInMs == 0 && round(directory, logs)) {
            note(logs, ScrubPosition.ended(clock.wallMs()), true);
            return everyMs;
        }
        return dueInMs;
    }

    /// Scrubs the rest of the current round. Returns false if the node is shutting down.
    boolean round(DataDir directory, LogDirectory logs) throws InterruptedException {
        var begin = logs.scrubPosition();
        var here =
                managed.stream()
                        .filter(log -> directory.equals(store.directoryOf(log.name())))
                        .sorted(Comparator.comparing(ManagedLog::name, ScrubPosition.ORDER))
                        .toList();
        for (var log : here) {
            long from = begin.startOf(log.name());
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
            } catch (UncheckedIOException refused) {
                LOGGER.atWarn()
                        .addKeyValue("partition", log.name())
                        .setCause(refused)
                        .log("failed to scrub log");
                return true;
            }
            store.onScrubbed(last.sizeBytes());
            log.shard().execute(() -> complete(log, last));
            note(logs, logs.scrubPosition().at(log.name(), last.endOffset()), false);
            ticket = begin(log, last.endOffset());
        }
        return true;
    }

    /// @param now true to save immediately; otherwise the position is saved at most every few
    ///     seconds
    private void note(LogDirectory logs, ScrubPosition position, boolean now) {
        long nowNanos = clock.monotonicNanos();
        if (!now && nowNanos - notedAtNanos < NOTE_EVERY_NANOS) {
            return;
        }
        notedAtNanos = nowNanos;
        try {
            logs.noteScrub(position);
        } catch (UncheckedIOException refused) {
            LOGGER.atDebug().setCause(refused).log("failed to save the scrub position");
        }
    }

    private static @Nullable ScrubTicket begin(ManagedLog log, long from)
            throws InterruptedException {
        Supplier<@Nullable ScrubTicket> task =
                () -> log.<@Nullable ScrubTicket>ask(open -> begin(open, from), null);
        try {
            return CompletableFuture.supplyAsync(task, log.shard())
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
        } catch (CompletionException busy) {
            LOGGER.atDebug().setCause(busy).log("failed to start scrubbing a log; skipping it in this round");
            return null;
        }
    }

    private static @Nullable ScrubTicket begin(PartitionLog open, long fromOffset) {
        long from = Math.max(fromOffset, open.logStartOffset());
        var closed = open.beginScrub(from);
        return closed != null ? closed : open.beginTailScrub(from);
    }

    private static void complete(ManagedLog log, ScrubTicket ticket) {
        var damage = log.<@Nullable LogDamage>ask(open -> open.completeScrub(ticket), null);
        if (damage != null) {
            log.onDamage(damage);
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
