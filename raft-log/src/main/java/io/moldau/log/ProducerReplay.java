package io.moldau.log;

import io.moldau.log.batch.BatchContinuityCheck;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.ProducerEntry;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Rebuilds producer state from the batches of one segment.
///
/// Verifying every CRC would slow down each start after a process kill, so headers are trusted as
/// long as they are consistent: offsets and each producer's sequence numbers must continue from
/// batch to batch. Otherwise the batch's CRC is verified. Confined to the partition's shard thread.
final class ProducerReplay {
    private final Segment segment;
    private final long from;
    private final BatchContinuityCheck continuity;
    private final ProducerStates states;
    private final long nowMs;

    /// The offset after the last batch whose offsets are confirmed.
    private long confirmedEnd;

    private ProducerReplay(Segment segment, long from, long to, ProducerStates states, long nowMs) {
        this.segment = segment;
        this.from = from;
        this.confirmedEnd = from;
        // Gaps are allowed here. One caused by corruption shows in the next batch or at the end.
        this.continuity = new BatchContinuityCheck(from, to, false, _ -> -1);
        this.states = states;
        this.nowMs = nowMs;
    }

    /// Replays all batches from `from`, which must be the base offset of a batch.
    ///
    /// @param to the base offset of a segment, or the log end offset
    /// @throws CorruptLogException if the batches are corrupt
    static void replay(
            LogSegments segments, long from, long to, ProducerStates states, long nowMs) {
        for (int i = Math.max(0, segments.floor(from)); i < segments.count(); i++) {
            var segment = segments.get(i);
            if (segment.baseOffset() >= to) {
                return; // Segments at or after `to` are not needed.
            }
            long first = Math.max(from, segment.baseOffset());
            long end = segments.endOffset(i, to);
            // Skip an empty range. A corrupt batch before `from` would appear to lie after it, at
            // the log end, where a repair has nothing to truncate.
            if (segment.sizeBytes() > 0 && first < end) {
                var segmentReplay = new ProducerReplay(segment, first, end, states, nowMs);
                segment.visit(first, segmentReplay::apply);
            }
        }
    }

    private void apply(BatchScanner batch) {
        checkOffsets(batch);
        if (!isValid(batch)) {
            throw segment.corruptionError(batch, batch.baseOffset());
        }
        applyBatch(states, batch, from, nowMs);
    }

    private void checkOffsets(BatchScanner batch) {
        var error =
                batch.baseOffset() < from
                        ? "batch has base offset %s, expected at least %s"
                                .formatted(batch.baseOffset(), from)
                        : continuity.validateNext(batch.header(), batch.headerAt());
        if (error != null) {
            throw new CorruptLogException(
                    new LogCorruption(
                            segment.file().path(), batch.position(), confirmedEnd, -1, error));
        }
        if (continuity.isConfirmed()) {
            confirmedEnd = continuity.nextOffset();
        }
    }

    private boolean isValid(BatchScanner batch) {
        var header = batch.header();
        int at = batch.headerAt();
        long producerId = BatchLayout.producerId(header, at);
        return producerId == BatchLayout.NO_PRODUCER_ID
                || (isDenseDataBatch(batch)
                        && states.continuesSequence(
                                producerId,
                                BatchLayout.producerEpoch(header, at),
                                BatchLayout.baseSequence(header, at),
                                BatchLayout.isTransactional(header, at)))
                || batch.verifyCrc();
    }

    /// Returns true for a data batch with one record per offset, and therefore one sequence number
    /// per offset.
    private static boolean isDenseDataBatch(BatchScanner batch) {
        var header = batch.header();
        int at = batch.headerAt();
        return !BatchLayout.isControl(header, at)
                && BatchLayout.recordCount(header, at)
                        == BatchLayout.lastOffsetDelta(header, at) + 1;
    }

    /// Applies a batch read from disk to the state, unless it starts before `from`.
    static @Nullable AbortedTransaction applyBatch(
            ProducerStates states, BatchScanner batch, long from, long nowMs) {
        if (batch.baseOffset() < from) {
            return null;
        }
        boolean control = BatchLayout.isControl(batch.header(), batch.headerAt());
        return control
                ? applyBatch(states, batch.wholeBatch(), 0, nowMs)
                : applyBatch(states, batch.header(), batch.headerAt(), nowMs);
    }

    /// Applies the batch at index `at`, which is in the log, to the state. Returns the transaction
    /// that it aborted, or null.
    static @Nullable AbortedTransaction applyBatch(
            ProducerStates states, ByteBuffer batch, int at, long nowMs) {
        long producerId = BatchLayout.producerId(batch, at);
        if (producerId < 0) {
            return null;
        }
        long timestampMs = BatchLayout.maxTimestamp(batch, at);
        boolean isForeign = states.isForeign(BatchLayout.leaderEpoch(batch, at));
        if (BatchLayout.isControl(batch, at)) {
            if (isForeign && !states.isInTransaction(producerId)) {
                return null;
            }
            long offset = BatchLayout.baseOffset(batch, at);
            return TxnEndMarker.read(batch, at)
                    .map(marker -> states.completeTransaction(marker, offset, timestampMs, nowMs))
                    .orElse(null);
        }
        if (isForeign) {
            if (BatchLayout.isTransactional(batch, at)) {
                short epoch = BatchLayout.producerEpoch(batch, at);
                states.updateForeign(producerId, epoch, BatchLayout.baseOffset(batch, at), nowMs);
            }
            return null;
        }
        int delta = BatchLayout.lastOffsetDelta(batch, at);
        states.update(
                producerId,
                BatchLayout.producerEpoch(batch, at),
                ProducerEntry.increment(BatchLayout.baseSequence(batch, at), delta),
                BatchLayout.baseOffset(batch, at) + delta,
                delta,
                timestampMs,
                BatchLayout.isTransactional(batch, at),
                nowMs);
        return null;
    }
}
