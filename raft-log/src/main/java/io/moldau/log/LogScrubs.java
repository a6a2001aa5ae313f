package io.moldau.log;

import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentCheck;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Looks whether one log's files hold what was written. Belongs to the partition's own thread.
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
                // The index may lead to where it is still some way.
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

    /// Records are about to be read by a consumer, which would take an offset that has rotted for
    /// its position: looks at what no checksum covers. Not behind the recovery point, where those
    /// read who keep up: that was just written, or checked by recovery.
    ///
    /// @param index of their segment
    /// @param offset that was asked for
    /// @param isSearched whether headers led to the position: one that has rotted stops a search
    ///   for any later offset
    /// @return how many of the `length` bytes may be given, at least one batch: the damage behind
    ///   them is met by whoever reads on
    /// @throws DamagedLogException already the first batch is not what was written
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
        // Where the last one belongs may take the one behind it to tell.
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
        // Where the index led to is not known to be where the damage begins.
        long from = segment.search().offsetNotBehind(offset);
        throw new DamagedLogException(
                new LogDamage(segment.file().path(), batches.position(), from, -1, flaw));
    }

    /// Somebody looked for the records at `offset`, which should be there, and found none.
    ///
    /// @throws DamagedLogException they are not gone on purpose
    void onMissing(long offset) {
        if (!cleaning.mayHaveGaps()) {
            var segment = segments.get(segments.floor(offset));
            long from = segment.search().offsetNotBehind(offset);
            var reason = "no way to offset " + offset;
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
