package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Room;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.env.DiskTrouble;
import io.moldau.env.Tasks;
import io.moldau.log.FlushTicket;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns the log of one replica. It opens the log on first use, schedules flushes, and closes the
/// log when the disk fails. Confined to the partition's shard thread.
public final class LogKeeper {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogKeeper.class);
    private static final long REOPEN_AFTER_MS_MIN = 1_000;
    private static final long REOPEN_AFTER_MS_MAX = 60_000;
    private static final long FLUSH_AGAIN_MS = 500;
    private static final long FLUSH_TIMER_MS_MAX = 86_400_000;

    /// Receives the events of the log.
    interface Owner {
        /// Called when the [asynchronous open][LogKeeper#isAwaited()] has finished. The log is now
        /// usable unless the disk has failed.
        void onAwaited();

        /// Called after the log was opened and recovered.
        void onOpened(PartitionLog log);

        /// Called when the records below [LogKeeper#promisedEnd()] have become durable.
        void onFlushed();

        /// Called when the durable log start offset has advanced.
        void onLogStartStored();

        /// Called after a disk error has closed the log. A later access recovers it.
        ///
        /// @param lost whether acknowledged records may have been lost
        void onFailed(RuntimeException cause, boolean lost);

        /// Called when corruption is detected in the log.
        ///
        /// @param cut true if the corrupt records were already truncated, false if they are still
        ///     in the log
        void onDamaged(LogDamage damage, boolean cut);
    }

    private final TopicPartition name;
    private final Uuid topicId;
    private final Shard shard;
    private final LogProvider store;
    private final Clock clock;
    private final Supplier<LogConfig> config;
    private final Owner owner;
    private final OpeningAside opening;

    private @Nullable PartitionLog log;
    private DataDir directory;
    private long promisedEnd;
    private boolean flushing;
    private boolean flushTimed;
    private boolean flushOverdue;
    private boolean deleted;
    private boolean storingStart;
    private long openedAtMs;
    private long reopenAtMs;
    private long reopenAfterMs = REOPEN_AFTER_MS_MIN;
    private volatile @Nullable Throwable failure;
    private volatile @Nullable LogDamage damage;

    LogKeeper(ReplicaContext context, LogProvider store, Supplier<LogConfig> config, Owner owner) {
        this.name = context.name();
        this.topicId = context.topicId();
        this.shard = context.shard();
        this.clock = context.clock();
        this.store = store;
        this.config = config;
        this.owner = owner;
        this.opening = new OpeningAside(context, store, config, owner::onAwaited);
    }

    /// Returns true while the log is being opened on another thread. The first call starts the
    /// open. A caller that cannot wait may still call [#log()].
    boolean isAwaited() {
        boolean mayOpen = failure == null || nowMs() >= reopenAtMs;
        return log == null && !deleted && mayOpen && opening.isAwaited();
    }

    /// Returns the log, opening it if necessary.
    ///
    /// @throws KafkaStorageException if the log cannot be opened or has failed recently
    public PartitionLog log() {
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
            var wanted = config.get();
            log = store.open(name, topicId, wanted);
            if (!log.config().equals(wanted)) { // The config changed after the asynchronous open.
                log.reconfigure(wanted);
            }
            directory = store.directoryOf(name);
            failure = null;
            openedAtMs = nowMs();
        } catch (UncheckedIOException e) {
            var trouble = store.onRefused(name, e);
            if (trouble != DiskTrouble.TOO_MANY_FILES) {
                // A disk that is merely full has lost no records.
                giveUp(e, trouble == DiskTrouble.FAILED);
            }
            throw new KafkaStorageException(
                    "failed to open the log of %s: %s".formatted(name, e.getMessage()), e);
        }
        promiseWhatWasFound();
        owner.onOpened(log);
        if (log.damageAtOpening() != null) {
            onDamage(log.damageAtOpening(), true);
        }
        if (log.illegibleAtOpening() != null) {
            onDamage(log.illegibleAtOpening(), false);
        }
    }

    /// Initializes the ackable end offset. Records that an earlier process wrote but did not flush
    /// are not durable just because recovery found them.
    private void promiseWhatWasFound() {
        promisedEnd = log.logEndOffset();
        if (log.unflushedRecords() >= log.config().flushMessages()) {
            promisedEnd = log.recoveryPoint();
            startFlush();
        }
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    public boolean isOpen() {
        return log != null;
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
        if (!storingStart && durableStartOffset() < logStartOffset()) {
            storingStart = true;
            long asked = logStartOffset();
            store.storeLogStart(name, () -> shard.execute(() -> onLogStartStored(asked)));
        }
    }

    private void onLogStartStored(long asked) {
        storingStart = false;
        if (durableStartOffset() < Math.min(asked, logStartOffset())) {
            shard.schedule(FLUSH_AGAIN_MS, this::storeLogStart); // The write failed.
            return;
        }
        storeLogStart(); // The offset may have advanced again.
        owner.onLogStartStored();
    }

    /// Runs a step that may fail with a storage error, and handles that error.
    public void guarded(Runnable step) {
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
    void onDiskBack() {
        reopenAtMs = nowMs();
    }

    /// Returns the known corruption in the log, or null if there is none. May be called from any
    /// thread.
    public @Nullable LogDamage damage() {
        return damage;
    }

    /// Handles detected corruption.
    ///
    /// @param cut whether recovery has already truncated the log at the corruption
    public void onDamage(LogDamage found, boolean cut) {
        var known = damage;
        if (known != null && !cut && known.fromOffset() <= found.fromOffset()) {
            return;
        }
        if (known != null && cut && known.fromOffset() >= found.fromOffset()) {
            damage = null;
            return; // Recovery has truncated the known corruption.
        }
        LOGGER.atError()
                .addKeyValue("partition", name)
                .addKeyValue("file", found.file())
                .addKeyValue("position", found.position())
                .addKeyValue("offset", found.fromOffset())
                .addKeyValue("reason", found.reason())
                .addKeyValue("cut", cut)
                .log("log corruption detected");
        store.onDamage();
        if (!cut) {
            damage = found;
        }
        owner.onDamaged(found, cut);
    }

    /// Tells the log that the cluster no longer relies on the records that were corrupt.
    void onDamageKnown() {
        if (log != null) {
            log.onLossKnown();
        }
    }

    /// Repairs the leader epoch cache. No leader has had an epoch later than `newest`, so a later
    /// epoch in the log is corruption.
    void mendEpochs(int newest) {
        var rotten = log().mendEpochs(newest);
        if (rotten != null) {
            onDamage(rotten, false);
        }
    }

    /// Truncates the corrupt records so that they are replicated again; see [Repair].
    void repair() {
        Repair.of(this, damage);
        damage = null;
        store.onRepaired();
    }

    /// Returns the free space level of the log's disk.
    public Room room() {
        return directory == null ? store.room(name) : directory.room();
    }

    /// Returns the error message for produce requests that are rejected for lack of disk space.
    public String fullSentence() {
        return store.directoryOf(name).problem();
    }

    /// Returns the offset below which records are as durable as `flush.messages` requires. This
    /// replica may acknowledge records up to this offset.
    public long promisedEnd() {
        return promisedEnd;
    }

    /// Handles an append. The new records become ackable either immediately or after a flush.
    public void onAppended(int bytes) {
        directory.onWritten(bytes);
        if (log.unflushedRecords() >= log.config().flushMessages()) {
            startFlush();
            return;
        }
        promisedEnd = log.logEndOffset();
        if (!flushing && log.flushDue(clock.wallMs())) {
            startFlush(); // A segment was rolled. Flushing it bounds the work of recovery.
        } else {
            setFlushTimer();
        }
    }

    /// Ensures that records are flushed within `flush.ms`, even if no further append follows.
    private void setFlushTimer() {
        long delayMs = log.config().flushMs();
        if (delayMs <= FLUSH_TIMER_MS_MAX && !flushTimed) {
            flushTimed = true;
            shard.schedule(delayMs, this::onFlushTimer);
        }
    }

    private void onFlushTimer() {
        flushTimed = false;
        if (log != null && log.unflushedRecords() > 0) {
            flushOverdue = flushing; // The flush in progress may not cover the latest records.
            startFlush();
        }
    }

    void truncateTo(long offset) {
        log().truncateTo(offset);
        promisedEnd = Math.min(promisedEnd, log.logEndOffset());
    }

    void startFreshAt(long offset) {
        log().truncateFullyAndStartAt(offset);
        promisedEnd = offset;
    }

    /// Continues with an empty log that starts at `offset`, and keeps the files of this one.
    void setAsideAndStartAt(long offset, String reason) {
        store.setAside(name, log(), reason);
        log = null;
        startFreshAt(offset);
    }

    /// Starts a flush unless one is in progress. When a flush completes, it starts the next one if
    /// more records need it.
    @SuppressWarnings("CatchingUnchecked") // Every failure must reach the delayed requests.
    public void startFlush() {
        if (flushing || log == null) {
            return;
        }
        FlushTicket ticket;
        try {
            ticket = log.beginFlush();
        } catch (UncheckedIOException refused) { // Starting a flush writes to disk.
            store.onRefused(name, refused);
            shard.schedule(FLUSH_AGAIN_MS, this::startFlush);
            return;
        }
        flushing = true;
        var flushed = log;
        store.flusher(name)
                .execute(() -> {
                    RuntimeException refused = null;
                    try {
                        ticket.sync();
                    } catch (RuntimeException | Error e) {
                        refused = Tasks.asException(e);
                    }
                    var outcome = refused;
                    shard.execute(() -> onFlushed(flushed, ticket, outcome));
                });
    }

    private void onFlushed(PartitionLog flushed, FlushTicket ticket, RuntimeException refused) {
        flushing = false;
        if (!flushed.equals(log)) {
            return; // The log failed or was deleted during the flush.
        }
        if (refused != null) {
            onNotFlushed(ticket, refused);
            return;
        }
        long durableEnd = log.completeFlush(ticket);
        store.onFlushed(name);
        promisedEnd = Math.min(Math.max(promisedEnd, durableEnd), log.logEndOffset());
        if (promisedEnd < log.logEndOffset() || flushOverdue) {
            flushOverdue = false;
            startFlush();
        }
        owner.onFlushed();
    }

    private void onNotFlushed(FlushTicket ticket, RuntimeException refused) {
        if (DiskTrouble.of(refused) == DiskTrouble.TOO_MANY_FILES) {
            log.cancelFlush(ticket);
            shard.schedule(FLUSH_AGAIN_MS, this::startFlush);
        } else {
            store.onRefused(name, refused);
            giveUp(refused, true);
        }
    }

    public void reconfigure() {
        if (log != null) {
            log.reconfigure(config.get());
            if (log.unflushedRecords() > 0) {
                flushTimed = false;
                setFlushTimer();
            }
        }
    }

    /// Deletes the log's files.
    void delete() {
        opening.stop();
        reopenAtMs = nowMs(); // A recently failed log may have been opened asynchronously since.
        try {
            store.delete(name, log());
        } finally {
            store.forget(name);
            log = null;
            deleted = true;
        }
    }

    /// Handles a failed append or read, which leaves the log unchanged. The log stays in use if
    /// only disk space or file descriptors are lacking, and is failed on any other error. A corrupt
    /// log stays open, and is repaired once this replica has left the ISR and ELR.
    ///
    /// @return true if the error is transient and the log stays in use
    public boolean survives(RuntimeException refusal) {
        if (refusal instanceof DamagedLogException damaged) {
            onDamage(damaged.damage(), false);
            return false;
        }
        if (refusal instanceof UncheckedIOException
                && store.onRefused(name, refusal) != DiskTrouble.FAILED) {
            return true;
        }
        fail(refusal);
        return false;
    }

    /// Handles a failed query, or a failed step that may have been partly performed.
    ///
    /// @return true if the log stays open
    public boolean survivesQuestion(RuntimeException refusal) {
        if (refusal instanceof DamagedLogException damaged) {
            onDamage(damaged.damage(), false);
            return true;
        }
        if (refusal instanceof UncheckedIOException
                && DiskTrouble.of(refusal) == DiskTrouble.TOO_MANY_FILES) {
            store.onRefused(name, refusal);
            return true;
        }
        fail(refusal);
        return false;
    }

    /// Fails the log after an error in the middle of an operation, when the in-memory state may
    /// differ from the disk.
    public void fail(RuntimeException cause) {
        if (cause instanceof DamagedLogException damaged) {
            onDamage(damaged.damage(), false);
            giveUp(cause, true);
            return;
        }
        giveUp(cause, store.onRefused(name, cause) == DiskTrouble.FAILED);
    }

    private void tell(RuntimeException cause) {
        var directory = store.directoryOf(name);
        if (directory != null && !directory.isOnline()) {
            LOGGER.atDebug().addKeyValue("partition", name).log("log failed: data directory is offline");
        } else {
            LOGGER.atError().addKeyValue("partition", name).setCause(cause).log("log failed");
        }
    }

    private void giveUp(RuntimeException cause, boolean lost) {
        if (failure == null) {
            tell(cause);
        }
        long nowMs = nowMs();
        // Reopen soon after the first failure, then back off exponentially.
        boolean lasted = log != null && nowMs - openedAtMs > REOPEN_AFTER_MS_MAX;
        long afterMs = lasted ? REOPEN_AFTER_MS_MIN : reopenAfterMs;
        reopenAtMs = nowMs + afterMs;
        reopenAfterMs = Math.min(2 * afterMs, REOPEN_AFTER_MS_MAX);
        failure = cause;
        opening.onGivenUp();
        if (log != null) {
            store.abandon(name, log);
            log = null;
        }
        owner.onFailed(cause, lost);
    }
}
