package io.moldau.broker.replica;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.env.DiskErrorType;
import io.moldau.env.Tasks;
import io.moldau.log.FlushTicket;
import io.moldau.log.PartitionLog;
import io.moldau.log.journal.Journal;
import io.moldau.log.journal.JournalEntry;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Syncs the log of one replica as `write.caching`, `flush.messages` and `flush.ms` require, and
/// tracks the offset up to which records may be acknowledged. Small appends are synced through the
/// directory's journal, and others by a flush in place, of which at most one is in progress.
/// Confined to the partition's shard thread; only the syncs run on threads of the directory.
final class ReplicaLogFlusher {
    private static final long RETRY_BACKOFF_MS = 500;
    private static final long TIMER_MS_MAX = 86_400_000;

    private final TopicPartition name;
    private final Shard shard;
    private final Clock clock;
    private final LogProvider logProvider;
    private final Supplier<@Nullable PartitionLog> openLog;
    private final BooleanSupplier isDetached;
    private final Executor whenAttached;
    private final Runnable onFlushed;
    private final Consumer<RuntimeException> onFailed;

    private long ackableEndOffset;
    private boolean flushing;
    private boolean isFlushAwaited;
    private @Nullable JournalBatcher batcher;
    private boolean isInBatcher;
    private long startedNanos;
    private boolean timerSet;
    private boolean overdue;

    /// @param openLog returns the log, or null while it is not open
    /// @param whenAttached runs a task once the log is not detached
    /// @param onFlushed called after each successful flush
    /// @param onFailed called if an fsync fails, in which case records may have been lost
    ReplicaLogFlusher(
            ReplicaContext context,
            LogProvider logProvider,
            Supplier<@Nullable PartitionLog> openLog,
            BooleanSupplier isDetached,
            Executor whenAttached,
            Runnable onFlushed,
            Consumer<RuntimeException> onFailed) {
        this.name = context.name();
        this.shard = context.shard();
        this.clock = context.clock();
        this.logProvider = logProvider;
        this.openLog = openLog;
        this.isDetached = isDetached;
        this.whenAttached = whenAttached;
        this.onFlushed = onFlushed;
        this.onFailed = onFailed;
    }

    /// Returns the offset below which records are as durable as the topic requires.
    long ackableEndOffset() {
        return ackableEndOffset;
    }

    /// Initializes the ackable end offset. Records that an earlier process wrote but did not flush
    /// are not durable just because recovery found them.
    void onOpened() {
        var log = openLog.get();
        batcher = null; // The log may be in another directory now.
        ackableEndOffset = log.logEndOffset();
        if (log.needsSync()) {
            ackableEndOffset = log.durableEndOffset();
            start();
        }
    }

    /// Makes the appended records ackable, either immediately or after a flush.
    void onAppended() {
        var log = openLog.get();
        if (log.needsSync()) {
            sync(log);
            return;
        }
        ackableEndOffset = log.logEndOffset();
        if (!flushing && log.flushDue()) {
            start(); // A segment was rolled. Flushing it bounds the work of recovery.
        } else {
            setTimer(log);
        }
    }

    /// Makes all appended records durable, through the journal if possible.
    private void sync(PartitionLog log) {
        if (log.config().writeCaching() || !log.journaling().isUsable()) {
            start();
        } else if (!isInBatcher) {
            if (batcher == null) {
                batcher = logProvider.journalBatcher(name, shard);
            }
            isInBatcher = true;
            batcher.add(this);
        }
    }

    private void syncIfNeeded() {
        var log = openLog.get();
        if (log != null && isUnsynced(log) && !log.journaling().hasSubmittedAll()) {
            sync(log);
        }
    }

    /// Records that were ackable from the page cache need a sync too if caching has ended.
    private boolean isUnsynced(PartitionLog log) {
        return ackableEndOffset < log.logEndOffset() || log.needsSync();
    }

    /// Adds the entry for the latest appends, unless they are synced in another way.
    void addEntry(Journal journal, List<JournalEntry> entries) {
        isInBatcher = false;
        var log = openLog.get();
        if (log == null || (flushing && isFlushAwaited)) {
            return; // The end of the flush starts the next sync.
        }
        if (isDetached.getAsBoolean() || !log.journaling().journal().equals(journal)) {
            whenAttached.execute(this::syncIfNeeded);
            return;
        }
        var entry = log.journaling().nextEntry(flushing);
        if (entry != null) {
            entries.add(entry);
        }
        if ((isUnsynced(log) && !log.journaling().hasSubmittedAll()) || log.flushDue()) {
            start();
        }
    }

    void onJournaled(JournalEntry entry) {
        if (isDetached.getAsBoolean()) {
            whenAttached.execute(() -> onJournaled(entry));
            return;
        }
        var log = openLog.get();
        if (log != null) {
            log.journaling().complete(entry);
            onDurable(log);
        }
    }

    private void onDurable(PartitionLog log) {
        ackableEndOffset =
                Math.min(Math.max(ackableEndOffset, log.durableEndOffset()), log.logEndOffset());
        // A flush is also due if a segment was rolled during the previous one.
        if (!flushing && (overdue || log.flushDue())) {
            overdue = false;
            start();
        }
        syncIfNeeded();
        onFlushed.run();
    }

    void onTruncated() {
        ackableEndOffset = Math.min(ackableEndOffset, openLog.get().logEndOffset());
    }

    void onTruncatedFully(long startOffset) {
        ackableEndOffset = startOffset;
    }

    /// Applies changed settings to the records that are not flushed yet.
    void onReconfigured() {
        var log = openLog.get();
        if (log.needsSync()) {
            syncIfNeeded();
        } else if (log.unflushedRecords() > 0 && log.config().writeCaching()) {
            timerSet = false;
            setTimer(log);
        }
    }

    /// Ensures that records are flushed within `flush.ms`, even if no further append follows.
    private void setTimer(PartitionLog log) {
        long delayMs = log.config().flushMs();
        if (delayMs <= TIMER_MS_MAX && !timerSet) {
            timerSet = true;
            schedule(delayMs, this::onTimer);
        }
    }

    private void schedule(long delayMs, Runnable task) {
        shard.schedule(delayMs, () -> whenAttached.execute(task));
    }

    private void onTimer() {
        timerSet = false;
        var log = openLog.get();
        if (log != null && log.unflushedRecords() > 0) {
            overdue = flushing; // The flush in progress may not cover the latest records.
            start();
        }
    }

    /// Starts a flush unless one is in progress. When a flush completes, it starts the next one if
    /// more records need it.
    void start() {
        var log = openLog.get();
        if (flushing || log == null) {
            return;
        }
        FlushTicket ticket;
        try {
            ticket = log.beginFlush();
        } catch (UncheckedIOException error) { // Starting a flush writes to disk.
            logProvider.onDiskError(name, error);
            schedule(RETRY_BACKOFF_MS, this::start);
            return;
        }
        flushing = true;
        startedNanos = clock.monotonicNanos();
        boolean isAwaited =
                ackableEndOffset < log.logEndOffset() && !log.journaling().hasSubmittedAll();
        isFlushAwaited = isAwaited;
        var directory = logProvider.directoryOf(name);
        var awaited = isAwaited ? directory.progress().begin() : null;
        (isAwaited ? logProvider.syncer(name) : logProvider.flusher(name))
                .execute(() -> {
                    long syncNanos = clock.monotonicNanos();
                    var error = failureOf(isAwaited ? ticket::sync : ticket::syncInBackground);
                    if (awaited != null) {
                        awaited.end();
                        directory
                                .syncTimes()
                                .add(clock.monotonicNanos() - syncNanos, ticket.bytes());
                    }
                    shard.offer(() -> whenAttached.execute(() -> onSynced(log, ticket, error)));
                });
    }

    /// Returns the failure, or null if the fsync succeeded.
    @SuppressWarnings("CatchingUnchecked") // Every failure must reach the delayed requests.
    private static @Nullable RuntimeException failureOf(Runnable sync) {
        try {
            sync.run();
            return null;
        } catch (RuntimeException | Error e) {
            return Tasks.asException(e);
        }
    }

    private void onSynced(PartitionLog log, FlushTicket ticket, @Nullable RuntimeException error) {
        flushing = false;
        if (!log.equals(openLog.get())) {
            // The log failed, or was deleted or moved, during the flush.
            var current = openLog.get();
            if (current != null && (ackableEndOffset < current.logEndOffset() || overdue)) {
                overdue = false;
                start();
            }
            return;
        }
        if (error != null) {
            onSyncFailed(log, ticket, error);
            return;
        }
        log.completeFlush(ticket);
        logProvider.onFlushed(name, clock.monotonicNanos() - startedNanos);
        onDurable(log);
    }

    private void onSyncFailed(PartitionLog log, FlushTicket ticket, RuntimeException error) {
        if (DiskErrorType.of(error) == DiskErrorType.TOO_MANY_FILES) {
            log.cancelFlush(ticket);
            schedule(RETRY_BACKOFF_MS, this::start);
        } else {
            onFailed.accept(error);
        }
    }
}
