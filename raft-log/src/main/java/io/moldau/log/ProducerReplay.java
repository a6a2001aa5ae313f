package io.moldau.log;

import io.moldau.log.batch.BatchContinuityCheck;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;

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
        ProducerStore.applyBatch(states, batch, from, nowMs);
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
}
