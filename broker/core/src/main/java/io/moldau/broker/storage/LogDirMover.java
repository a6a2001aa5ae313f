package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogName;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves replicas between the data directories of this node (KIP-113), one at a time and in the
/// order of the requests. A replica keeps its role during its move. Thread-safe.
///
/// The metadata does not record directories. A move is stored only as its [FutureLog].
public final class LogDirMover implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogDirMover.class);
    private static final long BLOCKED_CHECK_MS = 200;

    private final LogManager logManager;
    private final Function<TopicPartition, @Nullable MovableLog> replicas;
    private final Clock clock;
    private final LongSupplier bytesPerSecond;
    private final Map<TopicPartition, LogDirMove> moves = new ConcurrentHashMap<>();

    // These threads are never interrupted, because that would close file channels.
    private final ExecutorService requests = DaemonThreads.pool("log-dir-requests", 1, 10);
    private final ExecutorService queue = DaemonThreads.pool("log-dir-queue", 1, 10);
    private final ExecutorService copies =
            Executors.newCachedThreadPool(DaemonThreads.named("log-dir-move").factory());

    private volatile boolean closed;

    /// @param replicas returns this node's replica of a partition, or null if it has none
    /// @param bytesPerSecond `replica.alter.log.dirs.io.max.bytes.per.second`
    public LogDirMover(
            LogManager logManager,
            Function<TopicPartition, @Nullable MovableLog> replicas,
            Clock clock,
            LongSupplier bytesPerSecond) {
        this.logManager = logManager;
        this.replicas = replicas;
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Starts the moves that the previous process did not finish. Must be called before [#move].
    public void resume() {
        for (var move : logManager.interruptedMoves()) {
            var name = move.copy().name();
            var replica = replicas.apply(name.partition());
            var source = logManager.directoryOf(name.partition());
            if (replica != null
                    && replica.topicId().equals(name.topicId())
                    && source != null
                    && !source.equals(move.target())) {
                start(replica, move.target(), move.copy(), bytesPerSecond);
            } else {
                ManagedDirectory.runIfOnline(move.target(), _ -> move.copy().discard());
            }
        }
    }

    /// Requests a move, which replaces any earlier one of the partition. A request for the
    /// replica's current directory therefore cancels its move.
    ///
    /// @return `NONE` once the request is durable. After `REPLICA_NOT_AVAILABLE`, the directory is
    ///   used if this process creates the replica later.
    public CompletableFuture<Errors> move(TopicPartition name, Path logDir) {
        return move(name, logDir, () -> Long.MAX_VALUE);
    }

    /// Like [#move(TopicPartition, Path)], with a further limit in bytes per second, which applies
    /// until the process stops.
    public CompletableFuture<Errors> move(TopicPartition name, Path logDir, LongSupplier limit) {
        LongSupplier rate = () -> Math.min(limit.getAsLong(), bytesPerSecond.getAsLong());
        return CompletableFuture.supplyAsync(() -> onRequest(name, logDir, rate), requests);
    }

    /// Cancels the partition's move, unless its copy has begun to replace the original.
    public CompletableFuture<Void> cancel(TopicPartition name) {
        return CompletableFuture.runAsync(
                () -> {
                    var move = moves.get(name);
                    if (move != null) {
                        move.discard();
                    }
                },
                requests);
    }

    private Errors onRequest(TopicPartition name, Path logDir, LongSupplier rate) {
        var target =
                logManager.directories().stream()
                        .filter(dir ->
                                dir.root().toAbsolutePath().normalize().equals(logDir.normalize()))
                        .findFirst()
                        .orElse(null);
        if (target == null) {
            return Errors.LOG_DIR_NOT_FOUND;
        }
        if (!target.isResponsive()) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        var replica = replicas.apply(name);
        var source = logManager.directoryOf(name);
        if (target.isCordoned() && !target.equals(source)) {
            return Errors.INVALID_REPLICA_ASSIGNMENT;
        }
        if (replica == null || source == null) {
            logManager.prefer(name, target);
            return Errors.REPLICA_NOT_AVAILABLE;
        }
        var previous = moves.get(name);
        if (previous != null && previous.isActive() && previous.target().equals(target)) {
            return Errors.NONE;
        }
        if (previous != null) {
            previous.discard();
        }
        return begin(replica, target, rate);
    }

    private Errors begin(MovableLog replica, DataDir target, LongSupplier rate) {
        var source = logManager.directoryOf(replica.name()); // The previous move may have ended.
        if (source == null) {
            return Errors.REPLICA_NOT_AVAILABLE;
        }
        if (source.equals(target)) {
            return Errors.NONE;
        }
        if (!source.isResponsive() || target.diskSpaceLevel() != DiskSpaceLevel.ENOUGH) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        try {
            var name = new LogName(replica.name(), replica.topicId());
            start(replica, target, FutureLog.create(ManagedDirectory.logsOf(target), name), rate);
            return Errors.NONE;
        } catch (UncheckedIOException e) {
            logFailure(replica.name(), target, e);
            target.requestProbe();
            return Errors.KAFKA_STORAGE_ERROR;
        }
    }

    private void start(MovableLog replica, DataDir target, FutureLog copy, LongSupplier rate) {
        var move =
                new LogDirMove(
                        replica,
                        target,
                        copy,
                        logManager,
                        clock,
                        rate,
                        () -> !closed && replica.isSameReplica(replicas.apply(replica.name())));
        moves.put(replica.name(), move);
        queue.execute(() -> runUntilBlocked(move));
    }

    /// A move whose disk hangs continues on its own thread, so that the next one can start.
    private void runUntilBlocked(LogDirMove move) {
        var copied = CompletableFuture.runAsync(() -> run(move), copies);
        while (!Tasks.awaitCompletion(copied, BLOCKED_CHECK_MS) && !move.isBlocked()) {
            // The move is in progress.
        }
    }

    @SuppressWarnings("CatchingUnchecked") // The failure is logged, and the next move starts.
    private void run(LogDirMove move) {
        var name = move.replica().name();
        try {
            move.run(replicas.apply(name));
        } catch (CancellationException e) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(e).log("move stopped");
        } catch (RuntimeException e) {
            // The files of a cancelled move or a deleted replica are renamed during the copy.
            if (!move.isCancelled()) {
                logFailure(name, move.target(), e);
                move.probeDisks();
            }
        } finally {
            if (!closed) {
                move.discard();
            }
            moves.remove(name, move);
        }
    }

    private static void logFailure(TopicPartition name, DataDir target, RuntimeException cause) {
        LOGGER.atError()
                .addKeyValue("partition", name)
                .addKeyValue("directory", target)
                .setCause(cause)
                .log("failed to move replica to another log directory; request the move again");
    }

    /// Returns the moves that are waiting or in progress.
    public List<LogDirMoveProgress> moves() {
        return moves.values().stream()
                .filter(move -> !move.isCancelled())
                .map(LogDirMove::progress)
                .toList();
    }

    /// Stops copying. The moves continue in the next process. Must be called before the shards are
    /// closed.
    @Override
    public void close() {
        closed = true;
        requests.close();
        queue.close();
        copies.close();
    }
}
