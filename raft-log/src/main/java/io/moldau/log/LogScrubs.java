package io.moldau.log;

import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentCheck;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Detects corruption in the files of one log, during background scrubs and on reads. Confined to
/// the partition's shard thread.
final class LogScrubs {
    private final LogContext context;
    private final LogBounds bounds;
    private final LogCleaning cleaning;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final FlushState flushes;

    LogScrubs(
            LogContext context,
            OpenedLog opened,
            LogBounds bounds,
            FlushState flushes,
            LogCleaning cleaning) {
        this.context = context;
        this.bounds = bounds;
        this.cleaning = cleaning;
        this.segments = opened.segments();
        this.epochs = opened.epochs();
        this.producers = opened.producers();
        this.flushes = flushes;
    }

    /// See [PartitionLog#beginScrub].
    @Nullable ScrubTicket begin(long offset) {
        for (int i = Math.max(0, segments.floor(offset)); i + 1 < segments.count(); i++) {
            long end = segments.endOffset(i, bounds.endOffset());
            if (end > offset && end <= flushes.recoveryPoint()) {
                return begin(segments.get(i), end);
            }
        }
        return null;
    }

    private ScrubTicket begin(Segment segment, long end) {
        var snapshot = producers.snapshotAt(segment.baseOffset());
        var aborted =
                new AbortedCheck(context.disk(), segment, end, snapshot, cleaning.mayHaveGaps());
        var check = segment.check(end, epochs.sound(segments).frozen(), aborted);
        return new ScrubTicket(segment, judging(check), aborted, flushes.truncations(), end);
    }

    /// See [PartitionLog#beginTailScrub].
    @Nullable ScrubTicket beginTail(long offset) {
        int last = segments.count() - 1;
        if (last < 0 || offset > Math.max(segments.get(last).baseOffset(), bounds.startOffset())) {
            return null;
        }
        var segment = segments.get(last);
        long end = Math.min(flushes.recoveryPoint(), bounds.endOffset());
        if (end <= offset) {
            return null;
        }
        var check = segment.checkUpTo(end, epochs.sound(segments).frozen());
        return new ScrubTicket(segment, judging(check), null, flushes.truncations(), end);
    }

    /// See [PartitionLog#damageNear].
    @Nullable LogDamage damageNear(long offset, int maxBytes) {
        if (offset >= bounds.endOffset()) {
            return null;
        }
        int i = segments.floor(offset);
        long end = segments.endOffset(i, bounds.endOffset());
        var known = epochs.sound(segments).frozen();
        try (var check = judging(segments.get(i).checkNear(offset, end, known))) {
            while (check.nextOffset() <= offset && check.read(maxBytes)) {
                // The index lookup may start well before the offset.
            }
            check.read(maxBytes);
            return check.damage();
        } catch (DamagedLogException noWay) {
            return noWay.damage();
        }
    }

    /// See [PartitionLog#soundEndBefore].
    long soundEndBefore(LogDamage damage) {
        for (var segment : segments.all()) {
            if (segment.file().path().equals(damage.file())) {
                return segment.search().soundEndBefore(damage);
            }
        }
        return damage.fromOffset();
    }

    /// See [PartitionLog#checkRead].
    void checkRead(ByteBuffer read, WholeBatches batches, long offset) {
        var known = epochs.sound(segments);
        var flaw =
                SentBatches.flawIn(
                        read,
                        offset,
                        batches.nextOffset(),
                        !cleaning.mayHaveGaps(),
                        at -> known.epochOf(at).orElse(-1));
        if (flaw != null) {
            var file = segments.get(segments.floor(offset)).file().path();
            throw new DamagedLogException(
                    new LogDamage(file, batches.slice().position(), offset, -1, flaw));
        }
    }

    /// Validates the header fields that the CRC does not cover before batches are returned to a
    /// consumer, which would adopt a corrupt offset as its position. Skips batches at or after the
    /// recovery point, where caught-up consumers read: those were just written or were validated by
    /// recovery.
    ///
    /// @param index the index of the segment
    /// @param offset the fetch offset
    /// @param isSearched whether the position was found by scanning headers. If so, the first batch
    ///     is always validated, because a corrupt header can end the search for any later offset.
    /// @return how many of the `length` bytes may be returned, at least one batch; the next read
    ///     reports any corruption after them
    /// @throws DamagedLogException if the first batch is corrupt
    int soundBytes(int index, int position, int length, long offset, boolean isSearched) {
        boolean isFlushed = offset < flushes.recoveryPoint();
        if (!isFlushed && !isSearched) {
            return length;
        }
        int doubtedEnd = position + (isFlushed ? length : 1);
        var segment = segments.get(index);
        long end = segments.endOffset(index, bounds.endOffset());
        var known = epochs.sound(segments);
        var sequence =
                new BatchSequence(
                        offset, end, !cleaning.mayHaveGaps(), at -> known.epochOf(at).orElse(-1));
        var batches = segment.batchesFrom(position);
        long soundEnd = position;
        String flaw = null;
        // Confirming the offsets of the last batch may require the header of the next one.
        while (flaw == null && Math.max(soundEnd, batches.position()) < doubtedEnd) {
            if (!batches.next()) {
                flaw = batches.flaw() == null ? sequence.flawOfEnd() : batches.flaw();
                break;
            }
            flaw = sequence.flawOf(batches.header(), batches.headerAt());
            if (flaw == null && sequence.isCertain()) {
                soundEnd = batches.position() + batches.sizeBytes();
            }
        }
        if (flaw == null) {
            return length;
        }
        if (soundEnd > position) {
            return (int) (soundEnd - position);
        }
        // The corruption may start before the position that the lookup returned.
        long from = segment.search().offsetNotBehind(offset);
        throw new DamagedLogException(
                new LogDamage(segment.file().path(), batches.position(), from, -1, flaw));
    }

    /// Handles a read that found no records at `offset`, although it is within the log.
    ///
    /// @throws DamagedLogException unless compaction may have removed the records
    void onMissing(long offset) {
        if (!cleaning.mayHaveGaps()) {
            var segment = segments.get(segments.floor(offset));
            long from = segment.search().offsetNotBehind(offset);
            var reason = "cannot locate offset " + offset;
            throw new DamagedLogException(
                    new LogDamage(segment.file().path(), 0, from, -1, reason));
        }
    }

    private SegmentCheck judging(SegmentCheck check) {
        return cleaning.mayHaveGaps() ? check : check.refusingGaps();
    }

    /// See [PartitionLog#completeScrub].
    @Nullable LogDamage complete(ScrubTicket ticket) {
        boolean current =
                ticket.truncations() == flushes.truncations()
                        && segments.all().contains(ticket.segment());
        if (!current) {
            return null;
        }
        var damage = cleaning.mayHaveGaps() ? ticket.damage() : ticket.damageOrLoss();
        return damage != null ? damage : ticket.mendAborted();
    }
}
