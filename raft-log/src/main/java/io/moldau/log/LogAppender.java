package io.moldau.log;

import io.moldau.env.Invariant;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.AppendResult.RecordRejection;
import io.moldau.log.AppendResult.Rejected;
import io.moldau.log.batch.BatchEditor;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.batch.BatchPreparer;
import io.moldau.log.batch.BatchValidationError;
import io.moldau.log.batch.PreparedBatch;
import io.moldau.log.batch.ReplicaBatchValidator;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.ProducerEntry;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The append path of one log: validates a batch, assigns its offsets, selects or rolls the
/// segment, writes the batch, and then makes it visible to readers. Confined to the partition's
/// shard thread.
final class LogAppender {
    /// Most logs have equal policies, and so share one instance.
    private static final AtomicReference<BatchPolicy> LAST_POLICY = new AtomicReference<>();

    private final LogBounds bounds;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final FlushState flushes;
    private final RecentPositions positions;
    private final LogCleaning cleaning;
    private final int jitterSeed;

    private LogConfig config;
    private BatchPolicy policy;
    private long segmentMsMax;
    private long lastAppendMs;

    /// True if the active segment has an aborted transaction that is not yet in its index file.
    private boolean hasPendingAborts;

    LogAppender(
            LogBounds bounds,
            LoadedLog loaded,
            FlushState flushes,
            RecentPositions positions,
            LogCleaning cleaning,
            long nowMs) {
        this.bounds = bounds;
        this.segments = loaded.segments();
        this.epochs = loaded.epochs();
        this.producers = loaded.producers();
        this.flushes = flushes;
        this.positions = positions;
        this.cleaning = cleaning;
        this.jitterSeed = loaded.partition().hashCode();
        this.lastAppendMs = nowMs;
    }

    void reconfigure(LogConfig newConfig) {
        config = newConfig;
        policy = shared(newConfig.batchPolicy());
        segmentMsMax = newConfig.segmentMsMax();
    }

    private static BatchPolicy shared(BatchPolicy created) {
        return LAST_POLICY.updateAndGet(last -> created.equals(last) ? last : created);
    }

    BatchPolicy policy() {
        return policy;
    }

    /// Returns the time of the last append, or the time when the log was opened.
    long lastAppendMs() {
        return lastAppendMs;
    }

    /// See [PartitionLog#append].
    AppendResult append(
            ByteBuffer records,
            @Nullable PreparedBatch prepared,
            AppendMode mode,
            int leaderEpoch,
            long nowMs) {
        if (mode == AppendMode.REPLICA) {
            return appendFromLeader(records, leaderEpoch, nowMs);
        }
        var current =
                prepared != null && prepared.isFor(policy)
                        ? prepared
                        : BatchPreparer.prepare(records, policy, nowMs, null)
                                .withContentError(
                                        prepared == null ? null : prepared.contentError());
        return appendFromClient(
                records, current, mode == AppendMode.TRANSACTION, leaderEpoch, nowMs);
    }

    private AppendResult appendFromClient(
            ByteBuffer records,
            PreparedBatch prepared,
            boolean transactional,
            int leaderEpoch,
            long nowMs) {
        Invariant.check(
                leaderEpoch >= latestEpoch(),
                "leader epoch %s is lower than the latest epoch %s",
                leaderEpoch,
                latestEpoch());
        var fault = prepared.validationError(records, transactional);
        if (fault != null) {
            return toRejection(fault);
        }
        var states = producers.load(segments, bounds.endOffset(), nowMs);
        var result = checkSequence(states, records);
        if (result != null) {
            return result;
        }
        if (prepared.contentError() != null) {
            return toRejection(prepared.contentError());
        }
        if (prepared.rewriteError() != null) {
            return toRejection(prepared.rewriteError());
        }
        var batch = prepared.rewritten() == null ? records : prepared.rewritten();
        if (batch.remaining() > config.segmentBytes()) {
            return Rejected.of(
                    Errors.RECORD_LIST_TOO_LARGE,
                    "batch of %s bytes exceeds segment.bytes %s"
                            .formatted(batch.remaining(), config.segmentBytes()));
        }
        boolean useLogAppendTime = policy.rules().usesLogAppendTime();
        long maxTimestamp = useLogAppendTime ? nowMs : prepared.maxTimestampMs();
        BatchEditor.setTimestamp(batch, maxTimestamp, useLogAppendTime);
        long baseOffset = bounds.endOffset();
        BatchLayout.putOffsetAndEpoch(batch, batch.position(), baseOffset, leaderEpoch);
        write(batch, prepareWrite(batch, leaderEpoch, nowMs), states, nowMs);
        return new Appended(
                baseOffset,
                bounds.endOffset() - 1,
                useLogAppendTime ? nowMs : -1,
                batch.remaining());
    }

    /// See [PartitionLog#appendMarker].
    AppendResult appendMarker(TxnEndMarker marker, int leaderEpoch, long nowMs) {
        Invariant.check(
                leaderEpoch >= latestEpoch(),
                "leader epoch %s is lower than the latest epoch %s",
                leaderEpoch,
                latestEpoch());
        var states = producers.load(segments, bounds.endOffset(), nowMs);
        var rejection = states.check(marker);
        if (rejection != null) {
            return rejection;
        }
        var batch = marker.toBatch(nowMs);
        BatchEditor.setTimestamp(batch, nowMs, policy.rules().usesLogAppendTime());
        long offset = bounds.endOffset();
        BatchLayout.putOffsetAndEpoch(batch, batch.position(), offset, leaderEpoch);
        write(batch, prepareWrite(batch, leaderEpoch, nowMs), states, nowMs);
        return new Appended(offset, offset, -1, batch.remaining());
    }

    /// Updates the producer state for a written batch, and the transaction index if the batch
    /// aborts a transaction. The batch is already in the log, so a full disk must not fail the
    /// append here.
    private void updateProducerState(ProducerStates states, ByteBuffer batch, int at, long nowMs) {
        var aborted = ProducerReplay.applyBatch(states, batch, at, nowMs);
        if (aborted != null) {
            flushes.onFileCreated();
            hasPendingAborts |= !segments.last().files().transactions().tryAdd(aborted);
        }
    }

    /// Writes the transaction index entries that a full disk rejected earlier, and the checksums of
    /// all new entries. Called before a flush and before a roll.
    ///
    /// @throws java.io.UncheckedIOException if the disk is still full
    void writePendingAborts() {
        if (hasPendingAborts) {
            segments.last().files().transactions().store();
            hasPendingAborts = false;
        }
        if (!segments.isEmpty()) {
            segments.last().files().storeTransactionChecksums();
        }
    }

    private @Nullable AppendResult checkSequence(ProducerStates states, ByteBuffer batch) {
        int at = batch.position();
        long producerId = BatchLayout.producerId(batch, at);
        if (producerId < 0) {
            return null;
        }
        if (states.entry(producerId) == null) {
            var reason = producers.rejectNewProducer(config.maxProducerIds());
            if (reason != null) {
                // Producers retry this error, and with most others they drop the records.
                return Rejected.of(Errors.NOT_ENOUGH_REPLICAS, reason);
            }
        }
        int first = BatchLayout.baseSequence(batch, at);
        int last = ProducerEntry.increment(first, BatchLayout.lastOffsetDelta(batch, at));
        short epoch = BatchLayout.producerEpoch(batch, at);
        var result =
                states.check(
                        producerId, epoch, first, last, BatchLayout.isTransactional(batch, at));
        if (!(result instanceof Duplicate duplicate)) {
            return result;
        }
        // Otherwise a retry of a truncated batch would be acknowledged.
        Invariant.check(
                duplicate.lastOffset() < bounds.endOffset(),
                "producer %s has a batch at offset %s, beyond the log end offset %s",
                producerId,
                duplicate.lastOffset(),
                bounds.endOffset());
        return policy.rules().usesLogAppendTime()
                ? duplicate
                : new Duplicate(duplicate.baseOffset(), duplicate.lastOffset(), -1);
    }

    private AppendResult appendFromLeader(ByteBuffer records, int leaderEpoch, long nowMs) {
        var states = producers.load(segments, bounds.endOffset(), nowMs);
        long baseOffset = bounds.endOffset();
        int position = records.position();
        int limit = records.limit();
        try {
            while (records.position() < limit) {
                int at = records.position();
                var reason =
                        ReplicaBatchValidator.validate(
                                records, at, limit, bounds.endOffset(), leaderEpoch);
                if (reason != null) {
                    return Rejected.of(Errors.CORRUPT_MESSAGE, reason);
                }
                int epoch = BatchLayout.leaderEpoch(records, at);
                checkEpoch(epoch);
                if (BatchLayout.baseOffset(records, at) > bounds.endOffset()) {
                    cleaning.beforeGap();
                }
                var segment = prepareWrite(records, epoch, nowMs);
                int end = endOfWrite(records, segment, leaderEpoch, nowMs);
                write(records.limit(end), segment, states, nowMs);
                records.limit(limit).position(end);
            }
        } finally {
            records.limit(limit).position(position);
        }
        return new Appended(baseOffset, bounds.endOffset() - 1, -1, records.remaining());
    }

    /// Verifies that the leader epoch does not decrease. The log may have a later epoch without
    /// records, but records with a later epoch cannot come from a leader and are corrupt.
    private void checkEpoch(int next) {
        long from = next < latestEpoch() ? epochs.startAfter(next) : -1;
        if (from >= 0 && from < bounds.endOffset() && !segments.isEmpty()) {
            throw new CorruptLogException(
                    new LogCorruption(
                            segments.last().file().path(),
                            segments.last().positionOf(from),
                            from,
                            -1,
                            "records have a leader epoch later than the leader's next batch (%s)"
                                    .formatted(next)));
        }
    }

    /// Returns the index after the batches that share a write with the valid batch at the buffer's
    /// position. These are valid, continue its offsets in its leader epoch, and need no new
    /// segment. A control batch starts a new write.
    private int endOfWrite(ByteBuffer records, Segment segment, int leaderEpoch, long nowMs) {
        int begin = records.position();
        int limit = records.limit();
        int epoch = BatchLayout.leaderEpoch(records, begin);
        long nextOffset = BatchLayout.lastOffset(records, begin) + 1;
        int end = begin + (int) BatchLayout.sizeBytes(records, begin);
        // An empty segment has no age yet, and accepts a first batch of any size.
        int batchesMax = segment.sizeBytes() == 0 ? 1 : Segment.APPEND_BATCHES_MAX;
        for (int batches = 2;
                batches <= batchesMax && limit - end >= BatchLayout.HEADER_BYTES;
                batches++) {
            long size = BatchLayout.sizeBytes(records, end);
            long lastOffset = BatchLayout.lastOffset(records, end);
            long timestamp = BatchLayout.maxTimestamp(records, end);
            if (BatchLayout.baseOffset(records, end) != nextOffset
                    || BatchLayout.leaderEpoch(records, end) != epoch
                    || BatchLayout.isControl(records, end)
                    || needsRoll(segment, batches, end - begin + size, lastOffset, timestamp, nowMs)
                    || ReplicaBatchValidator.validate(records, end, limit, nextOffset, leaderEpoch)
                            != null) {
                break;
            }
            nextOffset = lastOffset + 1;
            end += (int) size;
        }
        return end;
    }

    /// Stores the leader epoch of the batch at the buffer's position, whose offsets are already
    /// assigned, and returns the segment for it.
    private Segment prepareWrite(ByteBuffer batch, int leaderEpoch, long nowMs) {
        int position = batch.position();
        long baseOffset = BatchLayout.baseOffset(batch, position);
        long lastOffset = baseOffset + BatchLayout.lastOffsetDelta(batch, position);
        Invariant.check(
                baseOffset >= bounds.endOffset() && lastOffset >= baseOffset,
                "cannot append offsets %s to %s at log end offset %s",
                baseOffset,
                lastOffset,
                bounds.endOffset());
        if (leaderEpoch != latestEpoch()) {
            epochs.observe(leaderEpoch, baseOffset);
        }
        epochs.store();
        if (segments.isEmpty()) {
            flushes.onFileCreated();
            return segments.add(bounds.endOffset(), nowMs);
        }
        var active = segments.last();
        long size = BatchLayout.sizeBytes(batch, position);
        long timestamp = BatchLayout.maxTimestamp(batch, position);
        return needsRoll(active, 1, size, lastOffset, timestamp, nowMs) ? roll(nowMs) : active;
    }

    /// Writes the remaining batches of the buffer. Those that reach the segment are published even
    /// if the write fails, and readers never see the offsets of the others.
    private void write(ByteBuffer batches, Segment segment, ProducerStates states, long nowMs) {
        if (BatchLayout.isControl(batches, batches.position())) {
            segment.files().transactions().reserve(); // Nothing may fail after the write.
        }
        int position = segment.sizeBytes();
        try {
            segment.append(batches, config.indexIntervalBytes());
        } finally {
            int at = batches.position();
            while (position < segment.sizeBytes()) {
                int count = (int) BatchLayout.sizeBytes(batches, at);
                position += count;
                publish(batches, at, count, position);
                lastAppendMs = nowMs;
                updateProducerState(states, batches, at, nowMs);
                at += count;
            }
        }
    }

    /// Makes the written batch at index `at` visible to readers.
    private void publish(ByteBuffer batches, int at, int count, int endPosition) {
        boolean isGap = BatchLayout.baseOffset(batches, at) > bounds.endOffset();
        long endOffset = BatchLayout.lastOffset(batches, at) + 1;
        bounds.onAppended(endOffset, count);
        flushes.onAppended(count);
        positions.onAppended(endOffset, endPosition);
        if (isGap) {
            cleaning.onGap();
        }
    }

    private int latestEpoch() {
        return epochs.rebuildIfCorrupt(segments).latest();
    }

    /// Returns true if the batches may not fit in the active segment, or if it is too old for the
    /// last of them.
    private boolean needsRoll(
            Segment active, int batches, long bytes, long lastOffset, long timestamp, long nowMs) {
        return active.isFullFor(
                        batches,
                        bytes,
                        lastOffset,
                        config.segmentBytes(),
                        config.segmentIndexBytes())
                || (active.sizeBytes() > 0 && ageMs(active, timestamp, nowMs) > segmentMs(active));
    }

    /// A first timestamp in the future must not keep a tiered log's records from being uploaded.
    private long ageMs(Segment active, long timestamp, long nowMs) {
        long ageMs = active.ageMs(timestamp, nowMs);
        return ageMs < 0 && config.tiered().uploads() && active.startedMs() > nowMs
                ? nowMs - active.localStartedMs(nowMs)
                : ageMs;
    }

    /// Returns the age at which the segment is rolled.
    long segmentMs(Segment segment) {
        return segmentMsMax - jitterMs(segment.baseOffset());
    }

    /// Returns a pseudo-random but deterministic jitter, which spreads segment rolls over time.
    private long jitterMs(long baseOffset) {
        if (config.segmentJitterMs() <= 0) {
            return 0;
        }
        long mixed = (baseOffset + jitterSeed) * 0x9e3779b97f4a7c15L;
        return Math.floorMod(mixed >>> 16, config.segmentJitterMs());
    }

    /// Seals the active segment and starts a new one.
    Segment roll(long nowMs) {
        producers.load(segments, bounds.endOffset(), nowMs);
        writePendingAborts();
        segments.last().seal();
        flushes.onFileCreated();
        var active = segments.add(bounds.endOffset(), nowMs);
        producers.snapshot(bounds.endOffset(), segments);
        cleaning.updateChecksums();
        return active;
    }

    private static Rejected toRejection(BatchValidationError fault) {
        var records =
                fault.records().stream()
                        .map(record -> new RecordRejection(record.index(), record.message()))
                        .toList();
        return new Rejected(fault.error(), fault.message(), records);
    }
}
