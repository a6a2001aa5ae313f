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

/// One partition's log, opened at its first use, given up when the disk fails, and its flushes.
/// Belongs to the partition's shard.
public final class LogKeeper {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogKeeper.class);
    private static final long REOPEN_AFTER_MS_MIN = 1_000;
    private static final long REOPEN_AFTER_MS_MAX = 60_000;
    private static final long FLUSH_AGAIN_MS = 500;
    private static final long FLUSH_TIMER_MS_MAX = 86_400_000;

    /// Who hears of the log.
    interface Owner {
        /// The log that was [awaited][LogKeeper#isAwaited()] can be used, if the disk lets it.
        void onAwaited();

        /// The log was opened; its end is what recovery left.
        void onOpened(PartitionLog log);

        /// Records below [LogKeeper#promisedEnd()] became durable.
        void onFlushed();

        /// The disk keeps more of the log start than before.
        void onLogStartStored();

        /// The disk refused. The log is closed; a later use recovers it.
        ///
        /// @param lost whether something that counted may be gone
        void onFailed(RuntimeException cause, boolean lost);

        /// Some of the log's bytes are not what was written.
        ///
        /// @param cut whether they are gone already; otherwise the log goes on with them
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

    /// Whether the log is being opened beside the shard, which begins when this is asked first.
    /// Whoever cannot wait uses [#log()] all the same.
    boolean isAwaited() {
        boolean mayOpen = failure == null || nowMs() >= reopenAtMs;
        return log == null && !deleted && mayOpen && opening.isAwaited();
    }

    /// @throws KafkaStorageException the log cannot be opened, or failed a moment ago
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
                    "the log of %s cannot be used: %s".formatted(name, failure.getMessage()),
                    failure);
        }
        try {
            var wanted = config.get();
            log = store.open(name, topicId, wanted);
            if (!log.config().equals(wanted)) { // It was opened ahead, and they changed since.
                log.reconfigure(wanted);
            }
            directory = store.directoryOf(name);
            failure = null;
            openedAtMs = nowMs();
        } catch (UncheckedIOException e) {
            var trouble = store.onRefused(name, e);
            if (trouble != DiskTrouble.TOO_MANY_FILES) {
                // On a disk that is only full all is still there, and counts.
                giveUp(e, trouble == DiskTrouble.FAILED);
            }
            throw new KafkaStorageException(
                    "the log of %s cannot be opened: %s".formatted(name, e.getMessage()), e);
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

    /// What an earlier process wrote and did not flush is no more durable for having been found.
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

    /// First offset that is left; −1 while the log cannot be read.
    public long logStartOffset() {
        return log == null ? -1 : log.logStartOffset();
    }

    /// The same, as far as the disk keeps it: no deleted record comes back from below it.
    long durableStartOffset() {
        return log == null ? -1 : log.durableStartOffset();
    }

    /// Has the disk keep the log start, if it does not yet.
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
            shard.schedule(FLUSH_AGAIN_MS, this::storeLogStart); // The disk has refused.
            return;
        }
        storeLogStart(); // It may have moved on.
        owner.onLogStartStored();
    }

    /// Runs what may find the disk unwilling.
    public void guarded(Runnable step) {
        try {
            step.run();
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(e).log("log not to be had");
        } catch (UncheckedIOException e) {
            fail(e);
        }
    }

    /// Whether the disk has refused it, and it was not opened since. Any thread.
    public boolean hasFailed() {
        return failure != null;
    }

    /// Its disk works again: the next use may try.
    void onDiskBack() {
        reopenAtMs = nowMs();
    }

    /// What of the log is not what was written; null when nothing is known of it. Any thread.
    public @Nullable LogDamage damage() {
        return damage;
    }

    /// Damage was found.
    ///
    /// @param cut whether recovery has taken it away, with all that followed
    public void onDamage(LogDamage found, boolean cut) {
        var known = damage;
        if (known != null && !cut && known.fromOffset() <= found.fromOffset()) {
            return;
        }
        if (known != null && cut && known.fromOffset() >= found.fromOffset()) {
            damage = null;
            return; // Recovery has taken away what was known.
        }
        LOGGER.atError()
                .addKeyValue("partition", name)
                .addKeyValue("file", found.file())
                .addKeyValue("position", found.position())
                .addKeyValue("offset", found.fromOffset())
                .addKeyValue("reason", found.reason())
                .addKeyValue("cut", cut)
                .log("log is damaged");
        store.onDamage();
        if (!cut) {
            damage = found;
        }
        owner.onDamaged(found, cut);
    }

    /// Nobody counts on what was damaged any more.
    void onDamageKnown() {
        if (log != null) {
            log.onLossKnown();
        }
    }

    /// Nobody leads in a later epoch than `newest` yet. Where the log has one all the same, that is
    /// damage.
    void mendEpochs(int newest) {
        var rotten = log().mendEpochs(newest);
        if (rotten != null) {
            onDamage(rotten, false);
        }
    }

    /// See [Repair]; another replica sends again what was damaged.
    void repair() {
        Repair.of(this, damage);
        damage = null;
        store.onRepaired();
    }

    /// How much room the disk has for more records.
    public Room room() {
        return directory == null ? store.room(name) : directory.room();
    }

    /// Why producers are refused for want of room.
    public String fullSentence() {
        return store.directoryOf(name).problem();
    }

    /// Records below it are as durable here as `flush.messages` asks for: so far this replica
    /// counts.
    public long promisedEnd() {
        return promisedEnd;
    }

    /// Something was appended: it counts now, or after a flush.
    public void onAppended(int bytes) {
        directory.onWritten(bytes);
        if (log.unflushedRecords() >= log.config().flushMessages()) {
            startFlush();
            return;
        }
        promisedEnd = log.logEndOffset();
        if (!flushing && log.flushDue(clock.wallMs())) {
            startFlush(); // A segment was closed: what recovery must read stays bounded.
        } else {
            setFlushTimer();
        }
    }

    /// Nothing waits longer than `flush.ms`, also where nothing comes after it.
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
            flushOverdue = flushing; // The one under way may have begun too early.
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

    /// Asks for a flush unless one is under way; its end starts the next one if more has come
    /// meanwhile.
    @SuppressWarnings("CatchingUnchecked") // Whatever it is, who waits for the flush hears of it.
    public void startFlush() {
        if (flushing || log == null) {
            return;
        }
        FlushTicket ticket;
        try {
            ticket = log.beginFlush();
        } catch (UncheckedIOException refused) { // There is something to write before.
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
            return; // It failed meanwhile, or was deleted.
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

    /// Removes the files.
    void delete() {
        opening.stop();
        reopenAtMs = nowMs(); // Refused a moment ago, it may have been opened ahead since.
        try {
            store.delete(name, log());
        } finally {
            store.forget(name);
            log = null;
            deleted = true;
        }
    }

    /// The disk refused an append or a read, which leave the log as it was: it goes on where only
    /// room or descriptors are missing, and is given up otherwise. One that met damage stays open,
    /// to be repaired when this replica does not count any more.
    ///
    /// @return whether it goes on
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

    /// The disk refused a question, or a step that may have got half-way.
    ///
    /// @return whether the log goes on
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

    /// The disk refused in the middle of something: what is in memory may not be what is on disk.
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
            LOGGER.atDebug().addKeyValue("partition", name).log("its directory is offline");
        } else {
            LOGGER.atError().addKeyValue("partition", name).setCause(cause).log("log failed");
        }
    }

    private void giveUp(RuntimeException cause, boolean lost) {
        if (failure == null) {
            tell(cause);
        }
        long nowMs = nowMs();
        // Soon after it failed, and then at ever longer intervals.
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
