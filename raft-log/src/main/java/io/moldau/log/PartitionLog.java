package io.moldau.log;

import io.moldau.log.batch.EndMarker;
import io.moldau.log.segment.LogDamage;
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

/// The log of one partition. Called by the partition's own thread and no other, except where said.
///
/// An idle log holds no descriptor and nothing of its indexes, epochs or producers in memory.
public final class PartitionLog {
    private final LogContext context;
    private final TopicPartition partition;
    private final Uuid topicId;
    private final Path folder;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final FlushState flushes;
    private final LogReader reader;
    private final @Nullable LogDamage damageAtOpening;
    private final @Nullable LogDamage illegibleAtOpening;
    private final LogCleaning cleaning;
    private final LogBounds bounds;
    private final LogAppender appender;
    private final LogUpkeep upkeep;
    private final LogScrubs scrubs;
    private final LogTruncation truncation;
    private final LogTransactions transactions;

    private LogConfig config;
    private volatile long highWatermark;
    private volatile long lackedUpTo;
    private boolean closed;

    PartitionLog(LogContext context, LogConfig config, OpenedLog opened) {
        long nowMs = context.clock().wallMs();
        this.context = context;
        this.partition = opened.partition();
        this.topicId = opened.topicId();
        this.folder = opened.folder();
        this.segments = opened.segments();
        var positions = new RecentPositions();
        this.reader = new LogReader(segments, positions);
        this.epochs = opened.epochs();
        this.producers = opened.producers();
        this.damageAtOpening = opened.damage();
        this.illegibleAtOpening = opened.illegible();
        this.bounds =
                new LogBounds(opened.logStartOffset(), opened.logEndOffset(), segments.sizeBytes());
        epochs.endAt(bounds::endOffset);
        this.flushes =
                new FlushState(
                        context,
                        folder,
                        segments.backlog(),
                        Math.min(opened.recoveryPoint(), opened.logEndOffset()),
                        nowMs,
                        opened.clean());
        this.cleaning = new LogCleaning(context, opened, bounds, flushes, positions);
        this.scrubs = new LogScrubs(context, opened, bounds, flushes, cleaning);
        this.appender = new LogAppender(bounds, opened, flushes, positions, cleaning, nowMs);
        this.truncation = new LogTruncation(context, opened, bounds, flushes, positions, cleaning);
        this.upkeep = new LogUpkeep(bounds, opened, appender);
        this.transactions = new LogTransactions(segments, reader, producers, bounds, context);
        reconfigure(config);
    }

    public TopicPartition partition() {
        return partition;
    }

    public Uuid topicId() {
        return topicId;
    }

    Backlog backlog() {
        return segments.backlog();
    }

    /// Appends what the buffer holds from its position to its limit, and gives the records their
    /// offsets. Base offset and leader epoch are stamped into the buffer itself; its position and
    /// limit stay as they are.
    ///
    /// When this returns the records are readable but not yet durable: only a flush survives the
    /// machine's crash (a process that dies loses nothing).
    ///
    /// @param records direct or heap
    /// @param leaderEpoch of the accepting leader; never lower than the last appended one
    /// @throws UncheckedIOException the disk refused; nothing was appended
    public AppendResult append(ByteBuffer records, AppendMode mode, int leaderEpoch, long nowMs) {
        checkWritable();
        upkeep.onChange();
        return appender.append(records, mode, leaderEpoch, nowMs);
    }

    /// Appends the control record that ends a producer's transaction here, as its coordinator asks.
    /// Where the producer has none, only its epoch is taken note of.
    ///
    /// @throws UncheckedIOException the disk refused
    public AppendResult appendMarker(EndMarker marker, int leaderEpoch, long nowMs) {
        checkWritable();
        upkeep.onChange();
        return appender.appendMarker(marker, leaderEpoch, nowMs);
    }

    /// At most `maxBytes` from the batch on that holds `offset`, never beyond `maxOffset`, all from
    /// one segment. The last batch may be cut; if not even the first one fits, nothing is returned.
    ///
    /// @param atLeastOneBatch the first batch is returned whole even if it alone exceeds `maxBytes`
    /// @throws OffsetOutOfRangeException outside start..end
    /// @throws UncheckedIOException the disk refused, or what it holds is damaged
    public LogRead read(long offset, long maxOffset, int maxBytes, boolean atLeastOneBatch) {
        long end = bounds.endOffset();
        checkWithin(offset);
        var nothing = new LogRead(null, offset, bounds.startOffset(), end);
        return reader.read(nothing, Math.min(maxOffset, end), maxBytes, atLeastOneBatch, scrubs);
    }

    /// At most `maxBytes` of whole batches from the one on that holds `offset`, all from one
    /// segment; one batch if already that is larger. Null at the log's end, and where compaction
    /// has left nothing before it. Whoever copies the log gets the batch that the log start lies in
    /// from its beginning on.
    ///
    /// @throws OffsetOutOfRangeException outside start..end
    /// @throws UncheckedIOException the disk refused, or what it holds is damaged
    public @Nullable WholeBatches readWhole(long offset, int maxBytes) {
        if (isForgotten(offset)) {
            throw outside(offset);
        }
        return reader.readWhole(offset, bounds.endOffset(), maxBytes, scrubs);
    }

    /// The first record from `offset` on and below `end` that a reader would get, with its time or
    /// that of its batch's first: markers of transactions are none, and compaction may have left
    /// nothing.
    public Optional<TimestampOffset> nextRecord(long offset, long end) {
        return reader.nextRecord(offset, Math.min(end, bounds.endOffset()));
    }

    /// Where readers of committed records stop: below it, no transaction is open, and none has
    /// ended by a marker that is not committed. At most `highWatermark`.
    public long lastStableOffset(long highWatermark) {
        if (segments.isEmpty()) {
            return highWatermark;
        }
        long firstUnstable = loadProducers(context.clock().wallMs()).firstUnstable(highWatermark);
        return Math.min(highWatermark, Math.max(firstUnstable, bounds.startOffset()));
    }

    public LogTransactions transactions() {
        return transactions;
    }

    private void checkWithin(long offset) {
        if (offset < bounds.startOffset() || offset > bounds.endOffset()) {
            throw outside(offset);
        }
    }

    /// Whether not even a batch with records that are left holds it.
    private boolean isForgotten(long offset) {
        return offset < bounds.startOffset() && offset < batchStart(bounds.startOffset());
    }

    private OffsetOutOfRangeException outside(long offset) {
        return new OffsetOutOfRangeException(
                "offset %s of %s is outside %s to %s"
                        .formatted(offset, partition, bounds.startOffset(), bounds.endOffset()));
    }

    /// Where the batch begins that holds `offset`; `offset` itself where none does. Deleted records
    /// stay in the files as long as one of their batch does, so the log start may lie within one.
    public long batchStart(long offset) {
        return offset >= bounds.endOffset() ? offset : reader.batchStart(offset);
    }

    /// The last one that was noted, by an earlier process too; never beyond the log's end. Any
    /// thread.
    public long highWatermark() {
        return Math.min(highWatermark, bounds.endOffset());
    }

    /// Keeps the high watermark in the directory's next checkpoint. What it means is the
    /// partition's business.
    public void noteHighWatermark(long offset) {
        highWatermark = offset;
    }

    /// Recovery has cut away records below `offset` that count elsewhere as being here.
    void lack(long offset) {
        lackedUpTo = offset;
    }

    /// Nobody counts on what recovery has cut away any more: the cluster knows. Until then each
    /// process that opens the log finds the same [#damageAtOpening()].
    public void onLossKnown() {
        if (lackedUpTo > 0) {
            lackedUpTo = 0;
            context.checkpoint().run();
        }
    }

    /// Whether no other replica can send again what is damaged here. Then the log goes on without
    /// what damaged records told of their producers; otherwise it refuses, for another had better
    /// lead.
    public void standAlone(boolean alone) {
        producers.standAlone(alone);
    }

    /// Below it records are missing that count elsewhere as being here; 0 when none are. Any
    /// thread.
    long lackedUpTo() {
        return lackedUpTo;
    }

    /// Any thread.
    public long logStartOffset() {
        return bounds.startOffset();
    }

    /// The log start as far as the disk keeps it: no record comes back from below it, whatever
    /// happens. Follows [#logStartOffset()] with each checkpoint of the directory. Any thread.
    public long durableStartOffset() {
        return bounds.durableStartOffset();
    }

    void onStartStored(long offset) {
        bounds.onStartStored(offset);
    }

    /// The next offset to be given. Any thread.
    public long logEndOffset() {
        return bounds.endOffset();
    }

    /// Bytes of records on disk. Any thread.
    public long sizeBytes() {
        return bounds.sizeBytes();
    }

    /// Offsets below this are durable. Any thread.
    public long recoveryPoint() {
        return flushes.recoveryPoint();
    }

    /// The epoch of the last append or [#startEpoch]; -1 for an empty log.
    public int latestEpoch() {
        return epochs.sound(segments).latest();
    }

    /// A new leader takes over: its epoch begins at the log's end, before anything is appended in
    /// it.
    public void startEpoch(int epoch) {
        epochs.sound(segments).assign(epoch, bounds.endOffset());
    }

    /// The cluster has come to epoch `newest`: nobody has written in a later one, and epochs never
    /// fall. Where the log says otherwise a bit has flipped that no checksum covers. What cannot be
    /// is forgotten, so that the log takes records again.
    ///
    /// @return from where on epochs cannot be trusted; null when all can
    public @Nullable LogDamage mendEpochs(int newest) {
        long from = epochs.sound(segments).mend(newest);
        return from < 0 ? null : new LogDamage(folder, 0, from, -1, "impossible leader epochs");
    }

    public EpochEnd endOffsetFor(int epoch) {
        return epochs.sound(segments).endOffsetFor(epoch, bounds.endOffset());
    }

    /// The same for whoever sees no records below the log start, while a leader is in epoch
    /// `present`.
    public EpochEnd visibleEndFor(int epoch, int present) {
        return epochs.sound(segments).visibleEndFor(epoch, present, bounds);
    }

    public OptionalInt epochOf(long offset) {
        return epochs.sound(segments).epochOf(offset);
    }

    /// The first record that is not older than `timestampMs`.
    public Optional<TimestampOffset> offsetForTimestamp(long timestampMs) {
        return reader.offsetForTimestamp(timestampMs, bounds.startOffset());
    }

    /// The first of the records with the largest time stamp.
    public Optional<TimestampOffset> maxTimestamp() {
        return reader.maxTimestamp(bounds.startOffset());
    }

    public List<ProducerView> activeProducers() {
        return loadProducers(context.clock().wallMs()).views();
    }

    private ProducerStates loadProducers(long nowMs) {
        return producers.load(segments, bounds.endOffset(), nowMs);
    }

    /// Forgets the records below `offset` and drops the segments that hold nothing else. Survives a
    /// crash up to [#durableStartOffset()].
    public void advanceLogStart(long offset) {
        checkWritable();
        if (offset <= bounds.startOffset()) {
            return;
        }
        bounds.startAt(offset);
        upkeep.drop(upkeep.countUnneeded(), context.clock().wallMs());
    }

    /// What time brings: silent producers expire, a segment that has grown long enough is closed
    /// even if nobody writes, and retention by time and size takes segments away, below
    /// `highWatermark` only. Returns whether segments went.
    ///
    /// Before something can have become due this is one comparison, so a thousand idle logs may be
    /// asked as often as one likes.
    public boolean maintain(long nowMs, long highWatermark) {
        return !closed && upkeep.run(nowMs, highWatermark);
    }

    /// What the log consists of, for those who explain it.
    ///
    /// @param stableEnd the last stable offset
    public LogFacts facts(long nowMs, long stableEnd) {
        return upkeep.facts(nowMs, stableEnd, cleaning, recoveryPoint());
    }

    /// Where to cut so that `damage` is gone. Reads the headers of its segment.
    public long soundEndBefore(LogDamage damage) {
        return scrubs.soundEndBefore(damage);
    }

    /// Takes away the records from `offset` on.
    public void truncateTo(long offset) {
        checkWritable();
        if (offset < bounds.startOffset()) {
            truncateFullyAndStartAt(offset);
        } else if (offset < bounds.endOffset()) {
            truncation.cutAt(offset, config.indexIntervalBytes());
            upkeep.onChange();
        }
    }

    /// Takes away everything; the next record gets `offset`.
    public void truncateFullyAndStartAt(long offset) {
        checkWritable();
        truncation.startAfreshAt(offset);
        upkeep.onChange();
    }

    /// Compaction's side of this log.
    public LogCleaning cleaning() {
        return cleaning;
    }

    public void reconfigure(LogConfig newConfig) {
        config = newConfig;
        cleaning.reconfigure(newConfig);
        appender.reconfigure(newConfig);
        upkeep.reconfigure(newConfig);
    }

    public LogConfig config() {
        return config;
    }

    public long unflushedRecords() {
        return bounds.endOffset() - flushes.recoveryPoint();
    }

    /// Whether `flush.messages` or `flush.ms` asks for a flush, or recovery would have much to
    /// read: of a segment that was closed and is not yet durable, or of one that has grown. False
    /// while one is under way.
    public boolean flushDue(long nowMs) {
        return flushes.isDue(config, segments, unflushedRecords(), nowMs);
    }

    /// Begins a flush of all that is appended by now.
    public FlushTicket beginFlush() {
        appender.storeAborted();
        return flushes.begin(segments, bounds.endOffset(), epochs.takeUnsynced());
    }

    /// Ends a flush whose [FlushTicket#sync()] returned. Returns the offset below which all is
    /// durable.
    public long completeFlush(FlushTicket ticket) {
        return flushes.complete(
                (FlushState.Ticket) ticket, bounds.endOffset(), context.clock().wallMs());
    }

    /// Ends a flush that could not begin, for want of descriptors: another one is to be tried.
    public void cancelFlush(FlushTicket ticket) {
        var cancelled = (FlushState.Ticket) ticket;
        flushes.cancel(cancelled);
        if (cancelled.epochsFile() != null) {
            epochs.giveBackUnsynced();
        }
    }

    /// Makes all that is appended durable, here and now. Blocks on the disk.
    public void flush() {
        var ticket = beginFlush();
        ticket.sync();
        completeFlush(ticket);
    }

    /// Begins to read a segment through: the first one that is closed, durable, and ends behind
    /// `offset`. Null when there is none.
    public @Nullable ScrubTicket beginScrub(long offset) {
        checkWritable();
        return scrubs.begin(offset);
    }

    /// The same for the durable part of the last segment, which is not closed yet. Null when there
    /// is none, or when `offset` says that it was read already.
    public @Nullable ScrubTicket beginTailScrub(long offset) {
        checkWritable();
        return scrubs.beginTail(offset);
    }

    /// Ends a scrub. Returns the damage it found and could not mend; null when there is none, or
    /// when what it read is no longer part of the log.
    public @Nullable LogDamage completeScrub(ScrubTicket ticket) {
        return scrubs.complete(ticket);
    }

    /// What is wrong with the records at `offset`, which somebody could not make sense of; null
    /// when nothing is. Reads them here and now, durable or not: about `maxBytes` from shortly
    /// before the offset on.
    public @Nullable LogDamage damageNear(long offset, int maxBytes) {
        checkWritable();
        return isForgotten(offset) ? null : scrubs.damageNear(offset, maxBytes);
    }

    /// Looks at what was read from the files for somebody who will believe it: at what no checksum
    /// covers.
    ///
    /// @param read the bytes of `batches`, from position to limit
    /// @param offset that was asked for
    /// @throws DamagedLogException they are not what was written
    public void checkRead(ByteBuffer read, WholeBatches batches, long offset) {
        scrubs.checkRead(read, batches, offset);
    }

    /// For whoever copies a log of which some is damaged, and nobody else has it.
    public Remains remains() {
        return new Remains(segments, bounds, epochs, cleaning.mayHaveGaps());
    }

    /// What recovery found damaged when the log was opened, and cut, though it had been flushed.
    /// Null when there was nothing. Any thread.
    public @Nullable LogDamage damageAtOpening() {
        return damageAtOpening;
    }

    /// Records that recovery could not read and has left: they had been flushed, and what they told
    /// of their transactions is not known. Null when there were none. Any thread.
    public @Nullable LogDamage illegibleAtOpening() {
        return illegibleAtOpening;
    }

    /// Flushes and lets go of everything; nothing may be called afterwards.
    public void close() {
        if (closed) {
            return;
        }
        checkWritable();
        if (!segments.isEmpty()) {
            appender.storeAborted();
            segments.last().seal();
            producers.snapshot(bounds.endOffset(), segments);
        }
        epochs.store();
        if (flushes.isUnderWay()) {
            epochs.sound(segments).rewrite(); // An illegible one must not become an empty one.
        }
        backlog().finish();
        if (flushes.onClose(segments) || unflushedRecords() > 0 || epochs.isUnsynced()) {
            flush();
        }
        release();
    }

    /// Lets go of everything as it is. The folder is about to go, or the process. Returns the files
    /// with records, which somebody may be reading still.
    List<PooledFile> release() {
        closed = true;
        cleaning.close();
        flushes.abandon();
        backlog().abandon();
        return segments.all().stream().map(segment -> segment.files().abandon()).toList();
    }

    /// Why a flush failed; null when none has.
    @Nullable UncheckedIOException syncFailure() {
        return flushes.failure();
    }

    private void checkWritable() {
        if (closed) { // By whoever closes the directory, while somebody was still at it.
            throw new IllegalStateException("log of %s is closed".formatted(partition));
        }
        var failure = flushes.failure();
        if (failure != null) {
            throw new UncheckedIOException(
                    new IOException("log of %s failed to flush".formatted(partition), failure));
        }
    }
}
