package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.env.Invariant;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.batch.PreparedBatch;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.ProducerView;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.PooledFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.jspecify.annotations.Nullable;

/// The log of one partition. Confined to the partition's shard thread, unless a method states
/// otherwise.
///
/// An idle log holds no file descriptors, and keeps no indexes, epochs or producer state in memory.
public final class PartitionLog {
    final LogContext context;
    private final TopicPartition partition;
    private final Uuid topicId;
    public final Path directory;
    final LogSegments segments;
    final EpochCache epochs;
    final ProducerStore producers;
    private final FlushState flushes;
    final LogReader reader;
    private final RecoveryLoss recoveryLoss;
    private final LogCleaning cleaning;
    private final LogBounds bounds;
    final LogAppender appender;
    final LogMaintenance maintenance;
    private final LogScrubber scrubber;
    private final LogPrefetcher prefetcher;
    private final LogTruncation truncation;
    private final LogTransactions transactions;

    private LogConfig config;
    volatile long highWatermark;
    private boolean closed;

    public PartitionLog(LogContext context, LogConfig config, LoadedLog loaded) {
        long nowMs = context.clock().wallMs();
        this.context = context;
        this.partition = loaded.partition();
        this.topicId = loaded.topicId();
        this.directory = loaded.directory();
        this.segments = loaded.segments();
        var positions = new RecentPositions();
        this.reader = new LogReader(segments, positions);
        this.epochs = loaded.epochs();
        this.producers = loaded.producers();
        this.recoveryLoss = new RecoveryLoss(loaded, context.checkpoint());
        this.bounds =
                new LogBounds(
                        loaded.logStartOffset(),
                        loaded.logEndOffset(),
                        segments.sizeBytes(),
                        context.offsetChanges());
        epochs.setLogEndSupplier(bounds::endOffset);
        this.flushes = new FlushState(context, loaded, bounds);
        this.cleaning = new LogCleaning(context, loaded, bounds, flushes, positions);
        this.prefetcher = new LogPrefetcher(context, loaded, bounds, cleaning);
        this.scrubber =
                new LogScrubber(
                        context,
                        loaded,
                        bounds,
                        flushes,
                        cleaning,
                        prefetcher,
                        this::checkWritable);
        this.appender = new LogAppender(bounds, loaded, flushes, positions, cleaning, nowMs);
        this.truncation = new LogTruncation(context, loaded, bounds, flushes, positions, cleaning);
        this.maintenance = new LogMaintenance(context, bounds, loaded, appender, cleaning);
        this.transactions = new LogTransactions(segments, reader, producers, bounds, context);
        producers.setSalvageReaders(this::salvageReader);
        reconfigure(config);
    }

    public TopicPartition partition() {
        return partition;
    }

    public Path directory() {
        return directory;
    }

    public Disk disk() {
        return context.disk();
    }

    public Uuid topicId() {
        return topicId;
    }

    public DeferredFileOps deferredOps() {
        return segments.deferredOps();
    }

    /// Appends the buffer's remaining bytes and assigns offsets to the records. The base offset and
    /// leader epoch are written into the buffer; its position and limit do not change.
    ///
    /// On return the records are readable but not durable: they survive a process kill, but survive
    /// a machine crash only below [#durableEndOffset()].
    ///
    /// @param records a direct or heap buffer
    /// @param leaderEpoch the epoch of the current leader; never lower than that of the previous
    ///   append
    /// @throws UncheckedIOException if the write fails; nothing was appended
    public AppendResult append(ByteBuffer records, AppendMode mode, int leaderEpoch, long nowMs) {
        return append(records, null, mode, leaderEpoch, nowMs);
    }

    /// Like [#append(ByteBuffer, AppendMode, int, long)], for a client's batch that may have been
    /// prepared for [#batchPolicy()]. If it was not, it is prepared on the calling thread.
    public AppendResult append(
            ByteBuffer records,
            @Nullable PreparedBatch prepared,
            AppendMode mode,
            int leaderEpoch,
            long nowMs) {
        checkWritable();
        maintenance.onChange();
        prefetcher.onAppend(records.remaining());
        return appender.append(records, prepared, mode, leaderEpoch, nowMs);
    }

    /// Returns the [LogConfig#batchPolicy()] of the current configuration.
    public BatchPolicy batchPolicy() {
        return appender.policy();
    }

    /// Appends the control record that ends a producer's transaction in this partition. If the
    /// producer has no open transaction, the marker only updates its epoch.
    ///
    /// @throws UncheckedIOException if the write fails
    public AppendResult appendMarker(TxnEndMarker marker, int leaderEpoch, long nowMs) {
        checkWritable();
        maintenance.onChange();
        prefetcher.onAppend(0);
        return appender.appendMarker(marker, leaderEpoch, marker.appendTimeMs(nowMs));
    }

    /// Reads at most `maxBytes` from one segment, starting with the batch that contains `offset`
    /// and ending before `maxOffset`. The last batch may be partial. If the first batch does not
    /// fit, nothing is returned.
    ///
    /// @param atLeastOneBatch whether to return the whole first batch even if it exceeds `maxBytes`
    /// @throws OffsetOutOfRangeException if `offset` is outside the log
    /// @throws UncheckedIOException if the read fails or the records are corrupt
    public LogRead read(long offset, long maxOffset, int maxBytes, boolean atLeastOneBatch) {
        long end = bounds.endOffset();
        checkInRange(offset);
        var emptyRead = new LogRead(null, offset, bounds.startOffset(), end);
        return reader.read(
                emptyRead, Math.min(maxOffset, end), maxBytes, atLeastOneBatch, scrubber);
    }

    /// Reads at most `maxBytes` of whole batches from one segment, starting with the batch that
    /// contains `offset`; always at least one batch. Returns null at the log end offset, or if
    /// compaction left no records before it. A follower may read the whole batch that contains the
    /// log start offset.
    ///
    /// @throws OffsetOutOfRangeException if `offset` is outside the log
    /// @throws UncheckedIOException if the read fails or the records are corrupt
    public @Nullable WholeBatches readWhole(long offset, int maxBytes) {
        if (isBeforeFirstBatch(offset)) {
            throw outOfRange(offset);
        }
        return reader.readWhole(offset, bounds.endOffset(), maxBytes, scrubber);
    }

    /// Returns the first record at or after `offset` and below `end` that a consumer would receive,
    /// with the first timestamp of its batch. Skips transaction markers and offsets removed by
    /// compaction.
    public Optional<TimestampOffset> nextRecord(long offset, long end) {
        return reader.nextRecord(offset, Math.min(end, bounds.endOffset()));
    }

    /// Returns the last stable offset, at most `highWatermark`. Every transaction that starts below
    /// it has a marker below the high watermark.
    public long lastStableOffset(long highWatermark) {
        if (segments.isEmpty()) {
            return highWatermark;
        }
        long firstUnstable = loadProducers(context.clock().wallMs()).firstUnstable(highWatermark);
        return Math.min(highWatermark, Math.max(firstUnstable, bounds.startOffset()));
    }

    public LogPrefetcher prefetcher() {
        return prefetcher;
    }

    public LogTransactions transactions() {
        return transactions;
    }

    private void checkInRange(long offset) {
        if (offset < bounds.startOffset() || offset > bounds.endOffset()) {
            throw outOfRange(offset);
        }
    }

    /// Returns true if `offset` is before the batch that contains the log start offset.
    private boolean isBeforeFirstBatch(long offset) {
        return offset < bounds.startOffset() && offset < batchStart(bounds.startOffset());
    }

    private OffsetOutOfRangeException outOfRange(long offset) {
        return new OffsetOutOfRangeException(
                "offset %s of %s is outside the range %s to %s"
                        .formatted(offset, partition, bounds.startOffset(), bounds.endOffset()));
    }

    /// Returns the base offset of the batch that contains `offset`, or `offset` if no batch does.
    /// The log start offset may be inside a batch, because a batch stays on disk until all of its
    /// records are deleted.
    public long batchStart(long offset) {
        return offset >= bounds.endOffset() ? offset : reader.batchStart(offset);
    }

    /// Returns the highest offset up to `offset` at which the log may end: not inside a batch, and
    /// not after a gap of compaction, where no follower could reach it.
    ///
    /// @throws CorruptLogException if a corrupt header makes the result too low
    public long truncationPoint(long offset) {
        long point = batchStart(offset);
        if (cleaning.mayHaveGaps() && point > logStartOffset() && point < logEndOffset()) {
            point = Math.max(logStartOffset(), reader.previousBatchEnd(point));
        }
        if (point < offset) {
            truncation.checkPositionOf(offset);
        }
        return point;
    }

    /// Returns the last recorded high watermark, which may come from the checkpoint, capped at the
    /// log end offset. Thread-safe.
    public long highWatermark() {
        return Math.min(highWatermark, bounds.endOffset());
    }

    /// Records the high watermark for the directory's next checkpoint. The log does not interpret
    /// it.
    public void updateHighWatermark(long offset) {
        highWatermark = offset;
        context.offsetChanges().onChanged();
    }

    /// Sets whether this replica is the only copy of its records. If so, the log rebuilds its
    /// producer state from the intact records. Otherwise loading that state fails, so that another
    /// replica becomes the leader.
    public void setOnlyCopy(boolean onlyCopy) {
        producers.setOnlyCopy(onlyCopy);
    }

    /// Declares the batches with a leader epoch below `epoch` to be *foreign*: they were written to
    /// another log and copied. A producer may use their ID and sequence numbers again here, so only
    /// their open transactions are part of the producer state. The log does not store the value; it
    /// must be set after each open, before an epoch is started or a batch appended.
    ///
    /// @param epoch 0 if no batches are foreign
    public void setForeignEpochEnd(int epoch) {
        producers.setForeignEpochEnd(epoch, segments, bounds.endOffset());
    }

    /// Returns the first offset of the local log. A tiered topic may have earlier records in the
    /// object store. Thread-safe.
    public long logStartOffset() {
        return bounds.startOffset();
    }

    /// Returns the checkpointed log start offset. No crash can restore records below it. It
    /// advances to [#logStartOffset()] with each checkpoint of the directory. Thread-safe.
    public long durableStartOffset() {
        return bounds.durableStartOffset();
    }

    /// Call before the log start offset is stored. A directory that loses its topic id in a crash
    /// is replaced by a new log, which starts at 0. Thread-safe.
    public void syncTopicId() {
        flushes.syncTopicId();
    }

    public void onStartStored(long offset) {
        bounds.onStartStored(offset);
    }

    /// Returns the next offset to be assigned. Thread-safe.
    public long logEndOffset() {
        return bounds.endOffset();
    }

    /// Returns the total size of the segment files. Thread-safe.
    public long sizeBytes() {
        return bounds.sizeBytes();
    }

    /// Returns the size of the batches from the one that contains `offset` to the end.
    public long bytesFrom(long offset) {
        long from = Math.max(offset, bounds.startOffset());
        return from >= bounds.endOffset() ? 0 : reader.bytesFrom(from);
    }

    public int segmentCount() {
        return segments.count();
    }

    /// Returns the offset below which all records are synced in their segments. Thread-safe.
    public long recoveryPoint() {
        return flushes.recoveryPoint();
    }

    /// Returns the offset below which all records survive a power failure, in their segments or in
    /// the journal. Thread-safe.
    public long durableEndOffset() {
        return Math.max(flushes.recoveryPoint(), flushes.journaling.endOffset());
    }

    /// Returns true if the topic's settings do not allow the log end offset to be acknowledged yet.
    public boolean needsSync() {
        return logEndOffset() - durableEndOffset()
                >= (config.writeCaching() ? config.flushMessages() : 1);
    }

    public LogJournaling journaling() {
        return flushes.journaling;
    }

    /// Returns the epoch of the last append or [#startEpoch], or -1 for an empty log.
    public int latestEpoch() {
        return epochs.rebuildIfCorrupt(segments).latest();
    }

    /// Starts a new leader epoch at the log end offset, before any record is appended in it.
    public void startEpoch(int epoch) {
        Invariant.check(epoch >= 0, "cannot start the leader epoch %s", epoch);
        epochs.rebuildIfCorrupt(segments).assign(epoch, bounds.endOffset());
        if (cleaning.expiredUpTo() > bounds.endOffset()) { // After an unclean election.
            cleaning.storeExpiredUpTo(bounds.endOffset());
        }
    }

    /// Removes leader epochs later than `newest`, the partition's current epoch, so that the log
    /// accepts appends again. No leader has written in a later epoch and epochs never decrease, so
    /// a violation of either rule is corruption in a field that the CRC does not cover.
    ///
    /// @return the corruption, starting at the first offset whose epoch is suspect; null if there
    ///   is none
    public @Nullable LogCorruption repairEpochCache(int newest) {
        long from = epochs.rebuildIfCorrupt(segments).repair(newest);
        return from < 0 ? null : new LogCorruption(directory, 0, from, -1, "invalid leader epochs");
    }

    public EpochEnd endOffsetFor(int epoch) {
        return epochs.rebuildIfCorrupt(segments).endOffsetFor(epoch, bounds.endOffset());
    }

    /// Like [#endOffsetFor], for clients, which cannot see records below the log start offset.
    /// `currentEpoch` is the current leader epoch.
    public EpochEnd visibleEndFor(int epoch, int currentEpoch) {
        return epochs.rebuildIfCorrupt(segments).visibleEndFor(epoch, currentEpoch, bounds);
    }

    public OptionalInt epochOf(long offset) {
        return epochs.rebuildIfCorrupt(segments).epochOf(offset);
    }

    /// Returns the first record whose timestamp is at least `timestampMs`.
    public Optional<TimestampOffset> offsetForTimestamp(long timestampMs) {
        return reader.offsetForTimestamp(timestampMs, bounds.startOffset());
    }

    public List<ProducerView> activeProducers() {
        return loadProducers(context.clock().wallMs()).views();
    }

    private ProducerStates loadProducers(long nowMs) {
        return producers.load(segments, bounds.endOffset(), nowMs);
    }

    /// Starts a new segment, unless the active one is empty.
    public void roll() {
        checkWritable();
        if (!segments.isEmpty() && segments.last().baseOffset() < bounds.endOffset()) {
            appender.roll(context.clock().wallMs());
        }
    }

    /// Advances the log start offset and deletes the segments that lie entirely below it. The
    /// change survives a crash only up to [#durableStartOffset()].
    public void advanceLogStart(long offset) {
        checkWritable();
        if (offset <= bounds.startOffset()) {
            return;
        }
        bounds.startAt(offset);
        maintenance.drop(maintenance.countBelowLogStart(), context.clock().wallMs());
        if (maintenance.hasOnlyDeletedRecords()) {
            maintenance.onChange();
        }
    }

    /// Expires idle producers, rolls the active segment if it is too old, even without appends, and
    /// applies time and size retention below `highWatermark`. Returns true if segments were
    /// deleted.
    ///
    /// If nothing is due, this costs one comparison, so it can be called frequently on thousands of
    /// idle logs.
    public boolean maintain(long nowMs, long highWatermark) {
        return !closed && maintenance.run(nowMs, highWatermark, true);
    }

    /// Like [#maintain], but does not roll the active segment because of its age.
    public boolean applyRetention(long nowMs, long highWatermark) {
        return !closed && maintenance.run(nowMs, highWatermark, false);
    }

    /// Returns a snapshot of the segments and the compaction state.
    ///
    /// @param stableEnd the last stable offset
    public LogSummary summary(long nowMs, long stableEnd) {
        return maintenance.summary(nowMs, stableEnd, recoveryPoint());
    }

    /// Removes the records at and after `offset`.
    public void truncateTo(long offset) {
        checkWritable();
        if (offset < bounds.startOffset()) {
            truncateFullyAndStartAt(offset);
        } else if (offset < bounds.endOffset()) {
            truncation.truncateTo(offset, config.indexIntervalBytes());
            maintenance.onChange();
        }
    }

    /// Removes all records; the next record gets `offset`.
    public void truncateFullyAndStartAt(long offset) {
        checkWritable();
        truncation.truncateFullyAndStartAt(offset);
        maintenance.onChange();
    }

    /// Returns the compaction state of this log.
    public LogCleaning cleaning() {
        return cleaning;
    }

    public void reconfigure(LogConfig newConfig) {
        config = newConfig;
        cleaning.reconfigure(newConfig);
        appender.reconfigure(newConfig);
        maintenance.reconfigure(newConfig);
    }

    public LogConfig config() {
        return config;
    }

    public long unflushedRecords() {
        return bounds.endOffset() - flushes.recoveryPoint();
    }

    /// Returns true if `flush.messages` or `flush.ms` requires a flush of cached writes, or if
    /// recovery would be slow because a rolled segment or many bytes are unflushed. Returns false
    /// while a flush is in progress.
    public boolean flushDue() {
        return flushes.isDue(config, segments, unflushedRecords());
    }

    /// Returns true if records that the journal has synced have been beyond the recovery point for
    /// long. Until a flush, recovery would take their corruption for a torn write.
    public boolean hasOldRecoveryPoint() {
        return flushes.isOld(config, unflushedRecords());
    }

    /// Begins a flush of all records appended so far.
    public FlushTicket beginFlush() {
        appender.writePendingAborts();
        return flushes.begin(config, segments, bounds.endOffset(), epochs.takeUnsynced());
    }

    /// Completes a flush after [FlushTicket#sync()] has returned. Returns the new recovery point.
    public long completeFlush(FlushTicket ticket) {
        long recoveryPoint =
                flushes.complete((FlushState.Ticket) ticket, segments, bounds.endOffset());
        cleaning.updateChecksums();
        return recoveryPoint;
    }

    /// Cancels a flush that could not start because no file descriptor was available. The caller
    /// should retry.
    public void cancelFlush(FlushTicket ticket) {
        var cancelled = (FlushState.Ticket) ticket;
        flushes.cancel(cancelled);
        if (cancelled.epochsFile() != null) {
            epochs.markUnsynced();
        }
    }

    /// Returns the scrubber, which detects and locates corruption in this log.
    public LogScrubber scrubber() {
        return scrubber;
    }

    /// Checks the records at `offset` after a reader failed to process them. Synchronously reads
    /// about `maxBytes`, flushed or not, starting shortly before the offset. Returns the
    /// corruption, or null if there is none.
    public @Nullable LogCorruption findCorruptionNear(long offset, int maxBytes) {
        checkWritable();
        return isBeforeFirstBatch(offset) ? null : scrubber.findCorruptionNear(offset, maxBytes);
    }

    /// Returns a reader for replicating this log when it is corrupt and no other replica has the
    /// records.
    public SalvageReader salvageReader() {
        return new SalvageReader(segments, bounds::endOffset, epochs, cleaning.mayHaveGaps());
    }

    /// Thread-safe.
    public RecoveryLoss recoveryLoss() {
        return recoveryLoss;
    }

    /// Flushes the log and releases its resources. The log must not be used afterwards.
    public void close() {
        if (closed) {
            return;
        }
        finishClose(beginClose(), false);
    }

    /// Writes the last changes of the files. Returns true if they need a flush.
    public boolean beginClose() {
        if (closed) {
            return false;
        }
        checkWritable();
        if (!segments.isEmpty()) {
            appender.writePendingAborts();
            IndexCheckpoints.store(context.disk(), directory, segments, bounds.endOffset());
            segments.last().seal();
            producers.snapshot(bounds.endOffset(), segments);
        }
        epochs.store();
        if (flushes.isInProgress()) {
            // Do not replace a corrupt file with an empty one.
            epochs.rebuildIfCorrupt(segments).rewrite();
        }
        deferredOps().runPending();
        return flushes.onClose(segments) || unflushedRecords() > 0 || epochs.isUnsynced();
    }

    /// @param needsFlush the result of [#beginClose()]
    /// @param isSynced whether the file system was synced since then
    public void finishClose(boolean needsFlush, boolean isSynced) {
        if (needsFlush) {
            var ticket = (FlushState.Ticket) beginFlush();
            (isSynced ? ticket.afterFileSystemSync() : ticket).sync();
            completeFlush(ticket);
        }
        if (!closed) {
            release();
        }
    }

    /// Releases all resources without flushing, because the directory is being deleted or the
    /// process is exiting. Returns the segment files, which may still be in use by readers.
    public List<PooledFile> release() {
        closed = true;
        producers.release();
        cleaning.close();
        flushes.abandon();
        deferredOps().abandon();
        return segments.all().stream().map(segment -> segment.files().abandon()).toList();
    }

    /// Returns the cause of a failed flush, or null if none has failed.
    public @Nullable UncheckedIOException syncFailure() {
        return flushes.failure();
    }

    void checkWritable() {
        if (closed) { // The directory was closed while the log was still in use.
            throw new IllegalStateException("log of %s is closed".formatted(partition));
        }
        var failure = flushes.failure();
        if (failure != null) {
            throw new UncheckedIOException(
                    new IOException("log of %s failed to flush".formatted(partition), failure));
        }
    }
}
