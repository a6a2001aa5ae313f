package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.Segment;

/// Rebuilds producer state from the batches of one segment.
///
/// Verifying every CRC would slow down each start after a process kill, so headers are trusted as
/// long as they are consistent: offsets and each producer's sequence numbers must continue from
/// batch to batch. Otherwise the batch's CRC is verified. Confined to the partition's shard thread.
final class ProducerReplay {
    private final Segment segment;
    private final long from;
    private final BatchSequence offsets;
    private final ProducerStates states;
    private final long nowMs;

    /// The offset after the last batch whose offsets are confirmed.
    private long certainEnd;

    private ProducerReplay(Segment segment, long from, long to, ProducerStates states, long nowMs) {
        this.segment = segment;
        this.from = from;
        this.certainEnd = from;
        // Gaps are allowed here. One caused by corruption shows in the next batch or at the end.
        this.offsets = new BatchSequence(from, to, false, _ -> -1);
        this.states = states;
        this.nowMs = nowMs;
    }

    /// Replays all batches from `from`, which must be the base offset of a batch.
    ///
    /// @param to the base offset of a segment, or the log end offset
    /// @throws DamagedLogException if the batches are corrupt
    static void of(LogSegments segments, long from, long to, ProducerStates states, long nowMs) {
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
                var replay = new ProducerReplay(segment, first, end, states, nowMs);
                segment.visit(first, replay::note);
            }
        }
    }

    private void note(BatchScanner batch) {
        checkOffsets(batch);
        if (!isSound(batch)) {
            throw segment.damaged(batch, batch.baseOffset());
        }
        ProducerStore.note(states, batch, from, nowMs);
    }

    private void checkOffsets(BatchScanner batch) {
        var flaw =
                batch.baseOffset() < from
                        ? "batch has base offset %s, expected at least %s".formatted(batch.baseOffset(), from)
                        : offsets.flawOf(batch.header(), batch.headerAt());
        if (flaw != null) {
            throw new DamagedLogException(
                    new LogDamage(segment.file().path(), batch.position(), certainEnd, -1, flaw));
        }
        if (offsets.isCertain()) {
            certainEnd = offsets.nextOffset();
        }
    }

    private boolean isSound(BatchScanner batch) {
        var header = batch.header();
        int at = batch.headerAt();
        long producerId = BatchLayout.producerId(header, at);
        return producerId == BatchLayout.NO_PRODUCER_ID
                || (isPlain(batch)
                        && states.goesOn(
                                producerId,
                                BatchLayout.producerEpoch(header, at),
                                BatchLayout.baseSequence(header, at),
                                BatchLayout.isTransactional(header, at)))
                || batch.checkWhole();
    }

    /// Returns true for a data batch with one record per offset, and therefore one sequence number
    /// per offset.
    private static boolean isPlain(BatchScanner batch) {
        var header = batch.header();
        int at = batch.headerAt();
        return !BatchLayout.isControl(header, at)
                && BatchLayout.recordCount(header, at)
                        == BatchLayout.lastOffsetDelta(header, at) + 1;
    }
}
