package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.env.DiskErrorType;
import io.moldau.env.FailureCauses;
import io.moldau.env.Tasks;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampOffset;
import io.moldau.log.TimestampSearch;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.PartitionImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns the log of one replica. It opens the log on first use and closes it when the disk fails;
/// [ReplicaLogFlusher] flushes it. Confined to the partition's shard thread.
///
/// Operations that wait for the disk run on threads of the log's directory. The log is *busy* while
/// it is opened there, while its predecessor is deleted, and while it is *lent* to such a thread.
/// Requests wait for it with [#whenReady], and the shard serves its other partitions.
public final class ReplicaLogHandle {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaLogHandle.class);
    private static final long REOPEN_BACKOFF_MS_MIN = 1_000;
    private static final long REOPEN_BACKOFF_MS_MAX = 60_000;
    private static final long RETRY_BACKOFF_MS = 500;

    /// Receives the events of the log.
    interface Listener {
        /// Called when the [asynchronous open][ReplicaLogHandle#isOpeningAsync()] has finished. The
        /// log is now usable unless the disk has failed.
        void onAsyncOpenFinished();

        /// Called after the log was opened and recovered.
        void onOpened(PartitionLog log);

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
    private final Uuid topicId;
    private final Shard shard;
    private final LogProvider logProvider;
    private final Clock clock;
    private final Supplier<LogConfig> config;
    private final Listener listener;
    private final AsyncLogOpener asyncOpener;
    private final ReplicaLogFlusher flusher;
    private final WaitingTasks waiting;

    private @Nullable PartitionLog log;
    private DataDir directory;
    private boolean deleted;
    private boolean storingLogStart;
    private long openedAtMs;
    private long reopenAtMs;
    private long reopenBackoffMs = REOPEN_BACKOFF_MS_MIN;
    private volatile @Nullable Throwable failure;
    private volatile @Nullable LogCorruption corruption;
    private long appendedBytes;
    private boolean awaitsPredecessor;

    /// The directory whose thread has the log, or null if it is not lent.
    private volatile @Nullable DataDir borrower;

    ReplicaLogHandle(
            ReplicaContext context,
            LogProvider logProvider,
            Supplier<LogConfig> config,
            Listener listener) {
        this.name = context.name();
        this.topicId = context.topicId();
        this.shard = context.shard();
        this.clock = context.clock();
        this.logProvider = logProvider;
        this.config = config;
        this.listener = listener;
        this.waiting = new WaitingTasks(shard, this::isBusy);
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
                        () -> log,
                        this::whenReturned,
                        listener::onFlushed,
                        this::onFlushFailed);
    }

    /// Keeps the log closed until a previous log of this name has been removed. Must be called
    /// before the shard can see this replica.
    public void awaitPredecessor(CompletableFuture<?> deletion) {
        awaitsPredecessor = true;
        var _ = deletion.whenComplete((_, _) -> shard.offer(this::onPredecessorDeleted));
    }

    private void onPredecessorDeleted() {
        awaitsPredecessor = false;
        startOpening(!waiting.isEmpty());
        if (!asyncOpener.isInProgress()) {
            waiting.resume(listener::onAsyncOpenFinished); // It has failed or was removed.
        }
    }

    private void startOpening(boolean isAwaited) {
        if (log == null && !awaitsPredecessor && (failure == null || nowMs() >= reopenAtMs)) {
            asyncOpener.start(isAwaited);
        }
    }

    /// Returns true until the log has been opened on another thread. The first call starts the
    /// open. A caller that cannot wait may still call [#log()].
    public boolean isOpeningAsync() {
        startOpening(false);
        return awaitsPredecessor || asyncOpener.isInProgress();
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

    /// Like [#whenIdle], but waits only if the log is lent.
    public void whenReturned(Runnable task) {
        if (isLent()) {
            waiting.add(task);
        } else {
            task.run();
        }
    }

    boolean isBusy() {
        return awaitsPredecessor || asyncOpener.isInProgress() || isLent();
    }

    boolean isLent() {
        return borrower != null;
    }

    /// Returns the directory that the log waits for while it is lent, and otherwise null. May be
    /// called from any thread.
    public @Nullable DataDir borrower() {
        return borrower;
    }

    /// Gives another thread the exclusive use of the log, until [#takeBack].
    public PartitionLog lendTo(DataDir awaited) {
        var lent = log();
        borrower = awaited;
        return lent;
    }

    /// @param first runs before the tasks that have waited
    public void takeBack(Runnable first) {
        borrower = null;
        waiting.resume(first);
    }

    /// Returns the log, opening it if necessary.
    ///
    /// @throws KafkaStorageException if the log cannot be opened, has failed recently, is lent or
    ///   waits for its predecessor
    public PartitionLog log() {
        if (awaitsPredecessor || isLent()) {
            throw new LogBusyException(name);
        }
        if (log == null) {
            open();
        }
        return log;
    }

    private void open() {
        if (deleted) {
            throw new KafkaStorageException(name + " was deleted");
        }
        if (failure != null && nowMs() < reopenAtMs) {
            throw new KafkaStorageException(
                    "the log of %s is unavailable: %s".formatted(name, failure.getMessage()),
                    failure);
        }
        try {
            var currentConfig = config.get();
            log = logProvider.open(name, topicId, currentConfig);
            // The config changed after the asynchronous open.
            if (!log.config().equals(currentConfig)) {
                log.reconfigure(currentConfig);
            }
            directory = logProvider.directoryOf(name);
            failure = null;
            openedAtMs = nowMs();
        } catch (UncheckedIOException e) {
            var errorType = logProvider.onDiskError(name, e);
            if (errorType != DiskErrorType.TOO_MANY_FILES) {
                // A disk that is merely full has lost no records.
                markFailed(e, errorType == DiskErrorType.FAILED);
            }
            throw new KafkaStorageException(
                    "failed to open the log of %s: %s".formatted(name, e.getMessage()), e);
        }
        flusher.onOpened();
        listener.onOpened(log);
        if (log.recoveryLoss().truncated() != null) {
            onCorruption(log.recoveryLoss().truncated(), true);
        }
        if (log.recoveryLoss().unreadable() != null) {
            onCorruption(log.recoveryLoss().unreadable(), false);
        }
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    /// Returns true if the log is open and not lent.
    public boolean isOpen() {
        return log != null && !isLent();
    }

    /// Returns the log start offset, or -1 while the log is not open.
    public long logStartOffset() {
        return log == null ? -1 : log.logStartOffset();
    }

    /// Returns the checkpointed log start offset, or -1 while the log is not open. Records below it
    /// do not reappear after a crash.
    long durableStartOffset() {
        return log == null ? -1 : log.durableStartOffset();
    }

    /// Checkpoints the log start offset if it is not durable yet.
    void storeLogStart() {
        if (!storingLogStart && durableStartOffset() < logStartOffset()) {
            storingLogStart = true;
            long requestedOffset = logStartOffset();
            logProvider.storeLogStart(
                    name,
                    () -> shard.offer(() -> whenReturned(() -> onLogStartStored(requestedOffset))));
        }
    }

    private void onLogStartStored(long requestedOffset) {
        storingLogStart = false;
        if (durableStartOffset() < Math.min(requestedOffset, logStartOffset())) {
            shard.schedule(RETRY_BACKOFF_MS, this::storeLogStart); // The write failed.
            return;
        }
        storeLogStart(); // The offset may have advanced again.
        listener.onLogStartStored();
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
        return failure != null;
    }

    /// Cancels the reopen backoff, because the disk is online again.
    void onDiskOnline() {
        reopenAtMs = nowMs();
    }

    /// Returns the known corruption in the log, or null if there is none. May be called from any
    /// thread.
    public @Nullable LogCorruption corruption() {
        return corruption;
    }

    /// Handles detected corruption.
    ///
    /// @param truncated whether recovery has already truncated the log at the corruption
    public void onCorruption(LogCorruption detected, boolean truncated) {
        if (isLent()) {
            waiting.add(() -> onCorruption(detected, truncated));
            return;
        }
        var known = corruption;
        if (known != null && !truncated && known.fromOffset() <= detected.fromOffset()) {
            return;
        }
        if (known != null && truncated && known.fromOffset() >= detected.fromOffset()) {
            corruption = null;
            return; // Recovery has truncated the known corruption.
        }
        LOGGER.atError()
                .addKeyValue("partition", name)
                .addKeyValue("file", detected.file())
                .addKeyValue("position", detected.position())
                .addKeyValue("offset", detected.fromOffset())
                .addKeyValue("reason", detected.reason())
                .addKeyValue("truncated", truncated)
                .log("log corruption detected");
        logProvider.onCorruption();
        if (!truncated) {
            corruption = detected;
        }
        listener.onCorrupted(detected, truncated);
    }

    /// Tells the log that the cluster no longer relies on the records that were corrupt.
    void onCorruptionReported() {
        if (isOpen()) {
            log.recoveryLoss().onReported();
        }
    }

    /// Tells the log which of its batches were copied from another log, if it is open.
    void setForeignEpochs(PartitionImage image) {
        if (log != null) {
            log.setForeignEpochEnd(ForeignEpochs.end(image));
        }
    }

    /// Repairs the leader epoch cache. No leader has had an epoch later than `latestEpoch`, so a
    /// later epoch in the log is corruption.
    void repairEpochCache(int latestEpoch) {
        var detected = log().repairEpochCache(latestEpoch);
        if (detected != null) {
            onCorruption(detected, false);
        }
    }

    /// Truncates the corrupt records so that they are replicated again; see [CorruptLogRepair].
    void repair() {
        CorruptLogRepair.repair(this, corruption);
        onRepaired();
    }

    /// Must be called when no segment has the corrupt records any more.
    public void onRepaired() {
        corruption = null;
        logProvider.onRepaired();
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

    /// Returns the offset below which records are as durable as `flush.messages` requires. This
    /// replica may acknowledge records up to this offset.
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

    /// Starts to load the data for a read at `offset`, if it may not be in the page cache. Returns
    /// true in that case, and later calls `onLoaded` on the shard. The log must be open.
    ///
    /// @param reads how many consecutive reads of `readBytes` to load
    public boolean prefetch(long offset, int readBytes, int reads, Runnable onLoaded) {
        var task = log.prefetcher().taskFor(offset, readBytes, reads);
        if (task == null) {
            return false;
        }
        Runnable load =
                () -> {
                    try {
                        task.load();
                    } finally {
                        shard.offer(() -> {
                            task.complete();
                            whenReturned(onLoaded);
                        });
                    }
                };
        try {
            logProvider.prefetcher(name).execute(load);
            return true;
        } catch (RejectedExecutionException _) {
            return false; // The node is shutting down.
        }
    }

    /// Runs a search on a thread of the log's directory. The result completes on the shard.
    public CompletableFuture<Optional<TimestampOffset>> search(TimestampSearch search) {
        var result = new CompletableFuture<Optional<TimestampOffset>>();
        if (search.isEmpty()) {
            result.complete(Optional.empty());
            return result;
        }
        logProvider
                .searcher(name)
                .execute(() -> {
                    search.run();
                    shard.offer(() -> whenReady(() -> complete(search, result)));
                });
        return result;
    }

    @SuppressWarnings("CatchingUnchecked") // The request must get a response.
    private void complete(
            TimestampSearch search, CompletableFuture<Optional<TimestampOffset>> result) {
        try {
            result.complete(search.complete(log()));
        } catch (KafkaStorageException e) {
            result.completeExceptionally(e);
        } catch (RuntimeException e) {
            handleQueryFailure(e);
            result.completeExceptionally(new KafkaStorageException(e));
        }
    }

    /// Truncates and syncs the log on a thread of its directory.
    ///
    /// @param isFull whether to remove all records, and continue at `offset`
    /// @param onTruncated runs before any other use of the log, unless the truncation fails
    void truncateAsync(long offset, boolean isFull, Runnable onTruncated) {
        var lent = lendTo(directory);
        Runnable onSuccess =
                () -> {
                    if (isFull) {
                        flusher.onTruncatedFully(offset);
                    } else {
                        flusher.onTruncated();
                    }
                    onTruncated.run();
                };
        var _ =
                CompletableFuture.runAsync(
                                isFull
                                        ? () -> lent.truncateFullyAndStartAt(offset)
                                        : () -> lent.truncateTo(offset),
                                logProvider.truncator(name, topicId))
                        .whenComplete((_, error) -> {
                            Runnable first =
                                    error == null
                                            ? () -> runGuarded(onSuccess)
                                            : () -> fail(Tasks.asException(error.getCause()));
                            shard.offer(() -> takeBack(first));
                        });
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
        logProvider.setAside(name, log(), reason);
        log = null;
        truncateFullyAndStartAt(offset);
    }

    /// Continues with the copy of the log in another data directory. All of its records are
    /// durable, and the role does not change.
    public void onMoved(PartitionLog moved) {
        long endOffset = log.logEndOffset();
        log = moved;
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
        whenReturned(flusher::start);
    }

    public void reconfigure() {
        if (isLent()) {
            waiting.add(this::reconfigure);
        } else if (log != null) {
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
                    var open = log;
                    log = null;
                    deleted = true;
                    return CompletableFuture.runAsync(
                            () -> remove(removal, open), logProvider.remover(name, topicId));
                });
        whenIdle(() -> idle.complete(null));
        return removed;
    }

    /// Runs on a thread of the directory.
    private void remove(LogRemoval removal, @Nullable PartitionLog open) {
        Supplier<PartitionLog> files =
                () -> open != null ? open : logProvider.open(name, topicId, config.get());
        try {
            switch (removal) {
                case LogRemoval.Delete() -> logProvider.delete(name, files.get());
                case LogRemoval.MoveToTrash() -> logProvider.moveToTrash(name, topicId);
                case LogRemoval.SetAside(var reason) ->
                        logProvider.setAside(name, files.get(), reason);
            }
        } catch (UncheckedIOException e) {
            logProvider.onDiskError(name, e);
            throw e;
        } finally {
            logProvider.unregister(name, topicId);
        }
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
        markFailed(cause, isDiskFailure || log.syncFailure() != null);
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
        if (isLent()) {
            waiting.add(() -> markFailed(cause, mayHaveLostRecords));
            return;
        }
        if (failure == null) {
            logFailure(cause);
        }
        long nowMs = nowMs();
        // Reopen soon after the first failure, then back off exponentially.
        boolean wasStable = log != null && nowMs - openedAtMs > REOPEN_BACKOFF_MS_MAX;
        long backoffMs = wasStable ? REOPEN_BACKOFF_MS_MIN : reopenBackoffMs;
        reopenAtMs = nowMs + backoffMs;
        reopenBackoffMs = Math.min(2 * backoffMs, REOPEN_BACKOFF_MS_MAX);
        failure = cause;
        asyncOpener.onLogFailed();
        if (log != null) {
            logProvider.abandon(name, log);
            log = null;
        }
        listener.onFailed(cause, mayHaveLostRecords);
    }
}
