package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.replica.LogHandleState.Closed;
import io.moldau.broker.replica.LogHandleState.Deleted;
import io.moldau.broker.replica.LogHandleState.Detached;
import io.moldau.broker.replica.LogHandleState.Failed;
import io.moldau.broker.replica.LogHandleState.Open;
import io.moldau.env.DiskErrorType;
import io.moldau.env.FailureCauses;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.PartitionImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns the log of one replica. It opens the log on first use and closes it when the disk fails;
/// [ReplicaLogFlusher] flushes it, and [LogHandleState] has its states. Confined to the partition's
/// shard thread.
///
/// Operations that wait for the disk run on threads of the log's directory. The log is *busy* while
/// it is opened there, while its predecessor is deleted, and while it is *detached* from the shard
/// for such a thread. Requests wait for it with [#whenReady], and the shard serves its other
/// partitions.
public final class ReplicaLogHandle {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaLogHandle.class);

    /// Receives the events of the log.
    interface Listener {
        /// Called when the [asynchronous open][ReplicaLogHandle#isOpeningAsync()] has finished. The
        /// log is now usable unless the disk has failed.
        void onAsyncOpenFinished();

        /// Called after the log was opened and recovered.
        void onOpened(PartitionLog log);

        /// Called after the log was opened and its corruption was reported.
        ///
        /// @throws KafkaStorageException if the caller that has opened the log must not use it
        default void onRecovered() {}

        /// Called when the records below [ReplicaLogHandle#ackableEndOffset()] have become durable.
        void onFlushed();

        /// Called when the durable log start offset has advanced.
        void onLogStartStored();

        /// Called after a disk error has closed the log. A later access recovers it.
        ///
        /// @param mayHaveLostRecords whether acknowledged records may have been lost
        void onFailed(RuntimeException cause, boolean mayHaveLostRecords);

        /// Called when corruption is detected in the log.
        ///
        /// @param truncated true if the corrupt records were already truncated, false if they are
        ///   still in the log
        void onCorrupted(LogCorruption corruption, boolean truncated);
    }

    private final TopicPartition name;
    private final ReplicaContext context;
    private final LogProvider logProvider;
    private final Supplier<LogConfig> config;
    private final Listener listener;
    private final AsyncLogOpener asyncOpener;
    private final ReplicaLogFlusher flusher;
    private final LogStartCheckpoint startCheckpoint;
    private final KnownCorruption corruption;
    private final ReopenBackoff backoff = new ReopenBackoff();
    private final WaitingTasks waiting;

    /// Other threads only read it.
    private volatile LogHandleState state = LogHandleState.CLOSED;

    private DataDir directory;
    private long appendedBytes;

    ReplicaLogHandle(
            ReplicaContext context,
            LogProvider logProvider,
            Supplier<LogConfig> config,
            Listener listener) {
        this.name = context.name();
        this.context = context;
        this.logProvider = logProvider;
        this.config = config;
        this.listener = listener;
        this.waiting = new WaitingTasks(context.shard(), this::isBusy);
        this.asyncOpener =
                new AsyncLogOpener(
                        context,
                        logProvider,
                        config,
                        () -> waiting.resume(listener::onAsyncOpenFinished));
        this.flusher =
                new ReplicaLogFlusher(
                        context,
                        logProvider,
                        this::heldLog,
                        this::isDetached,
                        this::whenAttached,
                        listener::onFlushed,
                        this::onFlushFailed);
        this.startCheckpoint =
                new LogStartCheckpoint(
                        context,
                        logProvider,
                        this::heldLog,
                        this::whenAttached,
                        listener::onLogStartStored);
        this.corruption = new KnownCorruption(name, logProvider);
    }

    ReplicaContext context() {
        return context;
    }

    LogProvider logProvider() {
        return logProvider;
    }

    /// Returns the data directory in which the log was last opened.
    DataDir directory() {
        return directory;
    }

    /// Keeps the log closed until a previous log of this name has been removed. Must be called
    /// before the shard can see this replica.
    public void awaitPredecessor(CompletableFuture<?> deletion) {
        asyncOpener.awaitPredecessor();
        var _ = deletion.whenComplete((_, _) -> context.shard().offer(this::onPredecessorDeleted));
    }

    private void onPredecessorDeleted() {
        asyncOpener.onPredecessorDeleted();
        startOpening(!waiting.isEmpty());
        if (!asyncOpener.isBusy()) {
            waiting.resume(listener::onAsyncOpenFinished); // It has failed or was removed.
        }
    }

    private void startOpening(boolean isAwaited) {
        boolean needsOpen =
                switch (state) {
                    case Closed _ -> true;
                    case Failed _ -> backoff.hasElapsed(context.nowMs());
                    // If a caller that cannot wait has opened the log, it stays busy until a queued
                    // open has run.
                    case Open _, Detached _ -> asyncOpener.isBusy();
                    case Deleted _ -> false;
                };
        if (needsOpen && !isMissing()) {
            asyncOpener.start(isAwaited);
        }
    }

    /// See [LogProvider#isMissing].
    boolean isMissing() {
        return logProvider.isMissing(name, context.topicId());
    }

    /// Returns the log if it is open or detached.
    private @Nullable PartitionLog heldLog() {
        return switch (state) {
            case Open(var log) -> log;
            case Detached(var log, _) -> log;
            case Closed _, Failed _, Deleted _ -> null;
        };
    }

    /// Returns true until the log has been opened on another thread. The first call starts the
    /// open. A caller that cannot wait may still call [#log()].
    public boolean isOpeningAsync() {
        startOpening(false);
        return asyncOpener.isBusy();
    }

    /// Returns true if [#log()] neither waits for the disk nor fails because the log is busy.
    /// Otherwise starts to open the log, if that is needed.
    public boolean isReady() {
        startOpening(true);
        return !isBusy();
    }

    /// Runs `task` once the log [is ready][#isReady()], in the order of the calls.
    public void whenReady(Runnable task) {
        startOpening(true);
        whenIdle(task);
    }

    /// Like [#whenReady], but does not open the log.
    public void whenIdle(Runnable task) {
        if (isBusy()) {
            waiting.add(task);
        } else {
            task.run();
        }
    }

    /// Like [#whenIdle], but waits only if the log is detached.
    public void whenAttached(Runnable task) {
        if (isDetached()) {
            waiting.add(task);
        } else {
            task.run();
        }
    }

    boolean isBusy() {
        context.shard().checkThread();
        return asyncOpener.isBusy() || isDetached();
    }

    boolean isDetached() {
        return state instanceof Detached;
    }

    /// Returns the directory that the log waits for while it is detached, and otherwise null. May
    /// be called from any thread.
    public @Nullable DataDir awaitedDirectory() {
        return state instanceof Detached(_, var awaited) ? awaited : null;
    }

    /// Gives another thread the exclusive use of the log, until [#reattach].
    public PartitionLog detach(DataDir awaited) {
        var detached = log();
        state = new Detached(detached, awaited);
        return detached;
    }

    /// @param first runs before the tasks that have waited
    public void reattach(Runnable first) {
        if (state instanceof Detached(var log, _)) {
            state = new Open(log);
        }
        waiting.resume(first);
    }

    /// Returns the log, opening it if necessary.
    ///
    /// @throws KafkaStorageException if the log cannot be opened, has failed recently, is detached
    ///   or waits for its predecessor
    public PartitionLog log() {
        context.shard().checkThread();
        if (state instanceof Open(var log)) {
            return log;
        }
        open();
        return log();
    }

    private void open() {
        if (asyncOpener.awaitsPredecessor() || isDetached()) {
            throw new LogBusyException(name);
        }
        if (state instanceof Deleted) {
            throw new KafkaStorageException(name + " was deleted or moved");
        }
        if (isMissing()) {
            throw new KafkaStorageException("the log of %s is missing".formatted(name));
        }
        if (state instanceof Failed(var cause) && !backoff.hasElapsed(context.nowMs())) {
            throw new KafkaStorageException(
                    "the log of %s is unavailable: %s".formatted(name, cause.getMessage()), cause);
        }
        PartitionLog log;
        try {
            var currentConfig = config.get();
            log = logProvider.open(name, context.topicId(), currentConfig);
            state = new Open(log);
            // The config changed after the asynchronous open.
            if (!log.config().equals(currentConfig)) {
                log.reconfigure(currentConfig);
            }
            directory = logProvider.directoryOf(name);
            backoff.onOpened(context.nowMs());
        } catch (UncheckedIOException e) {
            var errorType = logProvider.onDiskError(name, e);
            if (errorType != DiskErrorType.TOO_MANY_FILES) {
                // A disk that is merely full has lost no records.
                markFailed(e, errorType == DiskErrorType.FAILED);
            }
            throw new KafkaStorageException(
                    "failed to open the log of %s: %s".formatted(name, e.getMessage()), e);
        }
        onOpened();
        if (log.recoveryLoss().truncated() != null) {
            onCorruption(log.recoveryLoss().truncated(), true);
        }
        if (log.recoveryLoss().unreadable() != null) {
            onCorruption(log.recoveryLoss().unreadable(), false);
        }
        listener.onRecovered();
    }

    void onOpened() {
        flusher.onOpened();
        listener.onOpened(heldLog());
    }

    /// Gives the open log to the handle of another shard, where it is detached until [#reattach].
    void handOver(ReplicaLogHandle successor) {
        var log = log();
        successor.directory = directory;
        successor.state = new Detached(log, directory);
        successor.corruption.inherit(corruption);
        asyncOpener.cancel();
        state = LogHandleState.DELETED;
    }

    /// Returns true if the log is open and not detached.
    public boolean isOpen() {
        context.shard().checkThread();
        return state instanceof Open;
    }

    /// Returns the log start offset, or -1 while the log is not open.
    public long logStartOffset() {
        var log = heldLog();
        return log == null ? -1 : log.logStartOffset();
    }

    /// Returns the checkpointed log start offset, or -1 while the log is not open. Records below it
    /// do not reappear after a crash.
    long durableStartOffset() {
        var log = heldLog();
        return log == null ? -1 : log.durableStartOffset();
    }

    /// Checkpoints the log start offset if it is not durable yet.
    void storeLogStart() {
        startCheckpoint.store();
    }

    /// Runs a step that may fail with a storage error, and handles that error.
    public void runGuarded(Runnable step) {
        try {
            step.run();
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(e).log("log is unavailable");
        } catch (UncheckedIOException e) {
            fail(e);
        }
    }

    /// Returns true if the log has failed and was not reopened since. May be called from any
    /// thread.
    public boolean hasFailed() {
        return state instanceof Failed;
    }

    /// Cancels the reopen backoff, because the disk is online again.
    void onDiskOnline() {
        backoff.cancel(context.nowMs());
    }

    /// Returns the known corruption in the log, or null if there is none. May be called from any
    /// thread.
    public @Nullable LogCorruption corruption() {
        return corruption.get();
    }

    /// Handles detected corruption.
    ///
    /// @param truncated whether recovery has already truncated the log at the corruption
    public void onCorruption(LogCorruption detected, boolean truncated) {
        if (isDetached()) {
            waiting.add(() -> onCorruption(detected, truncated));
            return;
        }
        if (corruption.add(detected, truncated)) {
            listener.onCorrupted(detected, truncated);
        }
    }

    /// Tells the log that the cluster no longer relies on the records that were corrupt.
    void onCorruptionReported() {
        if (isOpen()) {
            log().recoveryLoss().onReported();
        }
    }

    /// Tells the log which of its batches were copied from another log, if it is open.
    void setForeignEpochs(PartitionImage image) {
        var log = heldLog();
        if (log != null) {
            log.setForeignEpochEnd(ForeignEpochs.end(image));
        }
    }

    /// Must be called when no segment has the corrupt records any more.
    public void onRepaired() {
        corruption.onRepaired();
    }

    /// Returns the free space level of the log's disk.
    public DiskSpaceLevel diskSpaceLevel() {
        return directory == null ? logProvider.diskSpaceLevel(name) : directory.diskSpaceLevel();
    }

    /// Returns the total time for which the log's directory has delayed its operations.
    long diskDelayMs() {
        return directory == null ? 0 : directory.progress().delayedMs();
    }

    /// Returns the error message for produce requests that are rejected for lack of disk space.
    public String diskFullMessage() {
        return logProvider.directoryOf(name).problem();
    }

    /// Returns true if `flush.messages` delays the response to a write with `acks=1`.
    public boolean awaitsFlush(long endOffset) {
        var log = heldLog();
        return endOffset > ackableEndOffset()
                && (log == null
                        || log.logEndOffset() - log.durableEndOffset()
                                >= log.config().flushMessages());
    }

    /// Returns the offset below which records are as durable as the topic requires. This replica
    /// may acknowledge records up to this offset.
    public long ackableEndOffset() {
        return flusher.ackableEndOffset();
    }

    /// Handles an append. The new records become ackable either immediately or after a flush.
    public void onAppended(int bytes) {
        appendedBytes += bytes;
        directory.onWritten(bytes);
        flusher.onAppended();
    }

    /// Returns the bytes that this process has appended to the log.
    long appendedBytes() {
        return appendedBytes;
    }

    void onTruncated(long offset, boolean isFull) {
        if (isFull) {
            flusher.onTruncatedFully(offset);
        } else {
            flusher.onTruncated();
        }
    }

    void truncateTo(long offset) {
        log().truncateTo(offset);
        flusher.onTruncated();
    }

    void truncateFullyAndStartAt(long offset) {
        log().truncateFullyAndStartAt(offset);
        flusher.onTruncatedFully(offset);
    }

    /// Continues with an empty log that starts at `offset`, and keeps the files of this one.
    void setAsideAndStartAt(long offset, String reason) {
        logProvider.setAsideAsLost(name, log(), reason);
        state = LogHandleState.CLOSED;
        truncateFullyAndStartAt(offset);
    }

    /// Continues with the copy of the log in another data directory. All of its records are
    /// durable, and the role does not change.
    public void onMoved(PartitionLog moved) {
        long endOffset = heldLog().logEndOffset();
        state = new Open(moved);
        directory = logProvider.directoryOf(name);
        if (moved.logEndOffset() != endOffset) { // The last segment is corrupt.
            markFailed(
                    new KafkaStorageException("the moved log of %s lacks records".formatted(name)),
                    true);
            return;
        }
        flusher.onOpened();
        runGuarded(listener::onFlushed);
    }

    /// Starts a flush unless one is in progress. When a flush completes, it starts the next one if
    /// more records need it.
    public void startFlush() {
        whenAttached(flusher::start);
    }

    public void reconfigure() {
        if (isDetached()) {
            waiting.add(this::reconfigure);
        } else if (state instanceof Open(var log)) {
            log.reconfigure(config.get());
            flusher.onReconfigured();
        }
    }

    /// Closes the log for good, and disposes of its files on a thread of its directory.
    CompletableFuture<Void> delete(LogRemoval removal) {
        asyncOpener.cancel();
        var idle = new CompletableFuture<Void>();
        var removed =
                idle.thenCompose(_ -> {
                    var open = heldLog();
                    state = LogHandleState.DELETED;
                    return new LogRemover(context, logProvider, config).start(removal, open);
                });
        whenIdle(() -> idle.complete(null));
        return removed;
    }

    /// Handles a failed append or read, which leaves the log unchanged. The log stays in use if
    /// only disk space or file descriptors are lacking, and is failed on any other error. A corrupt
    /// log stays open, and is repaired once this replica has left the ISR and ELR.
    ///
    /// @return true if the error is transient and the log stays in use
    public boolean handleAppendFailure(RuntimeException error) {
        if (error instanceof CorruptLogException corrupt) {
            onCorruption(corrupt.corruption(), false);
            return false;
        }
        if (error instanceof UncheckedIOException
                && logProvider.onDiskError(name, error) != DiskErrorType.FAILED) {
            return true;
        }
        fail(error);
        return false;
    }

    /// Handles a failed query, or a failed step that may have been partly performed.
    ///
    /// @return true if the log stays open
    public boolean handleQueryFailure(RuntimeException error) {
        if (error instanceof CorruptLogException corrupt) {
            onCorruption(corrupt.corruption(), false);
            return true;
        }
        if (error instanceof UncheckedIOException
                && DiskErrorType.of(error) == DiskErrorType.TOO_MANY_FILES) {
            logProvider.onDiskError(name, error);
            return true;
        }
        fail(error);
        return false;
    }

    /// Fails the log after an error in the middle of an operation, when the in-memory state may
    /// differ from the disk.
    public void fail(RuntimeException cause) {
        if (cause instanceof CorruptLogException corrupt) {
            onCorruption(corrupt.corruption(), false);
            markFailed(cause, true);
            return;
        }
        markFailed(cause, reportToDirectory(cause));
    }

    private void onFlushFailed(RuntimeException cause) {
        boolean isDiskFailure = reportToDirectory(cause);
        markFailed(cause, isDiskFailure || heldLog().syncFailure() != null);
    }

    /// Only a disk failure may be reported as a loss, which removes this replica from the ELR even
    /// if no other has all records. Other errors leave the files intact for the recovery.
    ///
    /// @return true if the error is a disk failure
    private boolean reportToDirectory(RuntimeException cause) {
        return FailureCauses.hasCause(cause, IOException.class)
                && logProvider.onDiskError(name, cause) == DiskErrorType.FAILED;
    }

    private void logFailure(RuntimeException cause) {
        var directory = logProvider.directoryOf(name);
        if (directory != null && !directory.isOnline()) {
            LOGGER.atDebug()
                    .addKeyValue("partition", name)
                    .log("log failed: data directory is offline");
        } else {
            LOGGER.atError().addKeyValue("partition", name).setCause(cause).log("log failed");
        }
    }

    private void markFailed(RuntimeException cause, boolean mayHaveLostRecords) {
        if (cause instanceof LogBusyException) {
            return;
        }
        if (isDetached()) {
            waiting.add(() -> markFailed(cause, mayHaveLostRecords));
            return;
        }
        if (!hasFailed()) {
            logFailure(cause);
        }
        var log = heldLog();
        backoff.onFailed(log != null, context.nowMs());
        if (!(state instanceof Deleted)) {
            state = new Failed(cause);
        }
        asyncOpener.onLogFailed();
        if (log != null) {
            logProvider.abandon(name, log);
        }
        listener.onFailed(cause, mayHaveLostRecords);
    }
}
