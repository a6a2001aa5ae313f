package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.ExponentialBackoff;
import io.moldau.env.FreeSpace;
import io.moldau.env.Tasks;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogCopier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The move of one replica to another data directory. [#run] copies the log on the calling thread,
/// and uses the partition's shard thread to plan each round. For the last round, the shard detaches
/// the log for that thread, and the partition's requests wait. A shard of the target then takes
/// over.
final class LogDirMove {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogDirMove.class);

    /// The last round copies at most this much. The limit doubles with each round, up to the
    /// maximum, so that the move of a busy partition ends.
    private static final long LAST_ROUND_BYTES_MIN = 512 << 10;

    private static final long LAST_ROUND_BYTES_MAX = 16 << 20;

    /// No round begins during such a stall of the target, because the last one would block the
    /// partition.
    private static final long TARGET_STALLED_MS = 400;

    /// How soon a waiting move notices a new throttle or a cancellation.
    private static final long PARK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /// How long appends wait for the earlier ones before the last round. The move tries again after
    /// ten times as long, and doubles this limit up to the maximum.
    private static final long DRAIN_MS_MIN = 250;

    private static final long DRAIN_MS_MAX = 4_000;
    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private enum Round {
        /// The log stays in use.
        COPY,
        /// The rest is short, but requests are still in flight.
        DRAIN,
        /// The log is detached.
        LAST
    }

    private volatile MovableLog replica;
    private final DataDir source;
    private final DataDir target;
    private final FutureLog copy;
    private final LogManager logManager;
    private final Clock clock;
    private final LongSupplier bytesPerSecond;
    private final BooleanSupplier isWanted;

    private volatile @Nullable LogCopier copier;
    private volatile @Nullable PartitionLog log;

    /// True once the copy was discarded, or has begun to replace the original.
    private volatile boolean ended;

    private volatile boolean discarded;

    private long throttledNanos;
    private long pausedMs;
    private final ExponentialBackoff drainLimit =
            new ExponentialBackoff(DRAIN_MS_MIN, DRAIN_MS_MAX);
    private long pausedAtNanos;

    /// @param isWanted returns false once the replica was removed or the node is stopping
    LogDirMove(
            MovableLog replica,
            DataDir target,
            FutureLog copy,
            LogManager logManager,
            Clock clock,
            LongSupplier bytesPerSecond,
            BooleanSupplier isWanted) {
        this.replica = replica;
        this.source = logManager.directoryOf(replica.name());
        this.target = target;
        this.copy = copy;
        this.logManager = logManager;
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.isWanted = isWanted;
    }

    MovableLog replica() {
        return replica;
    }

    DataDir target() {
        return target;
    }

    boolean isActive() {
        return !ended && isWanted.getAsBoolean();
    }

    boolean isBlocked() {
        return source.progress().isBlocked() || target.progress().isBlocked();
    }

    boolean isCancelled() {
        return discarded || !isWanted.getAsBoolean();
    }

    /// Thread-safe.
    LogDirMoveProgress progress() {
        var running = copier;
        var open = log;
        if (running == null || open == null) {
            return new LogDirMoveProgress(replica.name(), source, target, 0, -1, -1);
        }
        long copiedEnd = Math.max(running.copiedEndOffset(), open.logStartOffset());
        return new LogDirMoveProgress(
                replica.name(),
                source,
                target,
                running.copiedBytes(),
                open.sizeBytes(),
                Math.max(0, open.logEndOffset() - copiedEnd));
    }

    /// Returns when the replica is in the target directory.
    ///
    /// @param current the replica now; an earlier move may have replaced its instance
    /// @throws CancellationException if the move is no longer active
    /// @throws UncheckedIOException on a disk error, or if the target lacks space
    void run(@Nullable MovableLog current) {
        checkActive();
        if (current != null && replica.isSameReplica(current)) {
            replica = current;
        }
        while (logManager.recovery().isPending(replica.name())) {
            park(PARK_NANOS_MAX);
        }
        long startNanos = clock.monotonicNanos();
        throttledNanos = startNanos;
        var running = new LogCopier(copy, this::onCopied);
        copier = running;
        long lastRoundBytes = LAST_ROUND_BYTES_MIN;
        try {
            while (!planOrDetach(running, lastRoundBytes)) {
                checkSpace(log.sizeBytes() - running.copiedBytes());
                running.copy();
                lastRoundBytes = Math.min(2 * lastRoundBytes, LAST_ROUND_BYTES_MAX);
            }
            finishAndReturn(running);
        } finally {
            replica.move().resumeAppends();
        }
        LOGGER.atInfo()
                .addKeyValue("partition", replica.name())
                .addKeyValue("source", source)
                .addKeyValue("directory", target)
                .addKeyValue("bytes", running.copiedBytes())
                .addKeyValue(
                        "ms", TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos))
                .addKeyValue("pausedMs", pausedMs)
                .log("moved replica to another log directory");
    }

    /// Returns true if the round is the last one, for which the log is detached.
    private boolean planOrDetach(LogCopier running, long lastRoundBytes) {
        while (target.stalledMs() >= TARGET_STALLED_MS) {
            park(PARK_NANOS_MAX);
        }
        pausedAtNanos = clock.monotonicNanos();
        var round = plan(running, lastRoundBytes);
        long drainNanos = TimeUnit.MILLISECONDS.toNanos(drainLimit.delayMs());
        while (round == Round.DRAIN && clock.monotonicNanos() - pausedAtNanos < drainNanos) {
            park(DRAIN_POLL_NANOS);
            round =
                    plan(
                            running,
                            Long.MAX_VALUE); // Only the appends in flight can add to the rest.
        }
        if (round != Round.LAST) {
            replica.move().resumeAppends();
        }
        if (round == Round.DRAIN) {
            backOff();
        }
        return round == Round.LAST;
    }

    private void backOff() {
        LOGGER.atInfo()
                .addKeyValue("partition", replica.name())
                .log(
                        "move to another log directory waits for the partition's other replicas or for the metadata quorum");
        long endNanos =
                clock.monotonicNanos()
                        + TimeUnit.MILLISECONDS.toNanos(10 * drainLimit.nextDelayMs());
        while (clock.monotonicNanos() - endNanos < 0) {
            park(PARK_NANOS_MAX);
        }
    }

    private Round plan(LogCopier running, long lastRoundBytes) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> step(running, lastRoundBytes),
                            task -> replica.shard().execute(() -> replica.whenReady(task)))
                    .join();
        } catch (CompletionException e) {
            throw Tasks.asException(e.getCause());
        }
    }

    /// Runs on the shard thread, so that the log cannot change.
    private Round step(LogCopier running, long lastRoundBytes) {
        checkActive();
        var open = replica.<@Nullable PartitionLog>query(current -> current, null);
        if (open == null) {
            throw failure("the log is unavailable");
        }
        log = open;
        running.plan(open);
        if (!running.isWithin(lastRoundBytes)) {
            return Round.COPY;
        }
        return replica.move().tryDetach(target) ? Round.LAST : Round.DRAIN;
    }

    private void finishAndReturn(LogCopier running) {
        Runnable onReturned = () -> {};
        try {
            var moved = finish(running);
            onReturned = () -> replica.move().onMoved(moved);
        } catch (UncheckedIOException e) {
            if (ended && !discarded) {
                onReturned = () -> replica.fail(e);
            }
            throw e;
        } finally {
            var first = onReturned;
            CompletableFuture.runAsync(() -> replica.move().reattach(first), replica.shard())
                    .join();
            pausedMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - pausedAtNanos);
        }
    }

    private synchronized PartitionLog finish(LogCopier running) {
        checkActive();
        if (copy.isNameInUse()) {
            throw failure("%s already has a directory %s".formatted(target, replica.name()));
        }
        running.complete();
        ended = true;
        return logManager.replace(log, copy, target);
    }

    private void checkSpace(long bytes) {
        if (!target.problem().isEmpty()) {
            throw failure(target.problem());
        }
        var shortage =
                new FreeSpace(
                                "the disk of " + target,
                                target.freeBytes() - target.thresholds().low())
                        .shortage(bytes);
        if (shortage.isPresent()) {
            throw failure("apart from disk.min.free.bytes, " + shortage.get());
        }
    }

    private static UncheckedIOException failure(String reason) {
        return new UncheckedIOException(reason, new IOException(reason));
    }

    /// Waits until the current rate permits the bytes. Idle time does not accumulate as credit.
    private void onCopied(int bytes) {
        target.onWritten(bytes);
        checkSpace(0);
        checkActive();
        for (long remaining = remainingNanos(bytes);
                remaining > 0;
                remaining = remainingNanos(bytes)) {
            park(Math.min(remaining, PARK_NANOS_MAX));
        }
        throttledNanos = clock.monotonicNanos();
    }

    private long remainingNanos(int bytes) {
        long nanos = TimeUnit.SECONDS.toNanos(bytes) / Math.max(1, bytesPerSecond.getAsLong());
        return throttledNanos + nanos - clock.monotonicNanos();
    }

    private void park(long nanos) {
        LockSupport.parkNanos(this, nanos);
        checkActive();
    }

    private void checkActive() {
        if (!isActive()) {
            throw new CancellationException("the move was cancelled");
        }
    }

    /// Deletes the copy, unless it has begun to replace the original. Thread-safe.
    synchronized void discard() {
        if (!ended) {
            ended = true;
            discarded = true;
            ManagedDirectory.runIfOnline(target, _ -> copy.discard());
        }
    }

    /// Makes the next check probe both disks.
    void probeDisks() {
        source.requestProbe();
        target.requestProbe();
    }
}
