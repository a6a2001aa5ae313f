package io.moldau.log.segment;

import io.moldau.log.batch.BatchLayout;
import java.util.Optional;

/// Looks up offsets and timestamps in one segment: an index gives a nearby position, and a scan of
/// the batch headers finds the exact one.
///
/// A wrong index is rebuilt. Corrupt records cause an exception, never an empty result. Must be
/// used on the partition's shard thread.
public final class SegmentSearch {
    private final Segment segment;
    private int foundAt = -1;
    private int foundBytes;
    private boolean followsEntries; // True if the last batch found has its own index entry.

    SegmentSearch(Segment segment) {
        this.segment = segment;
    }

    /// Clears the cached lookup result after batches were removed or moved.
    void forget() {
        foundAt = -1;
    }

    /// Returns the position of the batch that contains `offset`, or else of the first later batch,
    /// or the segment's size if there is none.
    public int positionOf(long offset) {
        if (offset <= segment.baseOffset()) {
            return 0;
        }
        segment.mendOffsets();
        int position = findByEntries(offset);
        if (position < 0) {
            segment.rebuildIndexes();
            position = findByEntries(offset);
        }
        if (position < 0) {
            throw damagedBefore(offset);
        }
        return position;
    }

    /// Scans from the index entry before `offset`. If batches are large, the next entry points
    /// directly to the batch, so that entry is tried first.
    private int findByEntries(long offset) {
        var offsets = segment.offsets();
        int entry = offsets.floor(offset);
        if (entry < 0 || offsets.offset(entry) == offset || entry + 1 == offsets.file().count()) {
            return findFrom(entry < 0 ? 0 : offsets.position(entry), offset);
        }
        int behind = offsets.position(entry + 1);
        if (followsEntries && holds(behind, offset)) {
            return behind;
        }
        int position = findFrom(offsets.position(entry), offset);
        followsEntries = position == behind;
        return position;
    }

    private boolean holds(int position, long offset) {
        if (position < 0 || position >= segment.sizeBytes()) {
            return false;
        }
        var batch = segment.batchesFrom(position);
        if (!batch.next() || batch.baseOffset() > offset || batch.lastOffset() < offset) {
            return false;
        }
        foundAt = position;
        foundBytes = batch.sizeBytes();
        return true;
    }

    /// Returns -1 if the scan finds an invalid batch, or if the batch at `start` is already past
    /// the offset.
    private int findFrom(int start, long offset) {
        int end = segment.sizeBytes();
        if (start >= end) {
            return start == 0 ? 0 : -1;
        }
        var batches = segment.batchesFrom(start);
        boolean first = true;
        while (batches.next()) {
            if (first && start > 0 && batches.baseOffset() > offset) {
                return -1;
            }
            if (batches.lastOffset() >= offset) {
                foundAt = (int) batches.position();
                foundBytes = batches.sizeBytes();
                return foundAt;
            }
            first = false;
        }
        return batches.flaw() == null ? end : -1;
    }

    private DamagedLogException damagedBefore(long offset) {
        var batches = segment.batchesFrom(0);
        long next = segment.baseOffset();
        while (batches.next()) {
            next = batches.lastOffset() + 1;
        }
        String reason = batches.flaw() == null ? "cannot locate offset " + offset : batches.flaw();
        return new DamagedLogException(
                new LogDamage(segment.file().path(), batches.position(), next, -1, reason));
    }

    /// Returns the size of the batch that starts at `position`.
    public int batchBytesAt(int position) {
        if (position == foundAt) {
            return foundBytes; // Callers usually ask for the batch that they have just looked up.
        }
        var batches = segment.batchesFrom(position);
        if (!batches.next()) {
            throw segment.damaged(batches, segment.baseOffset());
        }
        return batches.sizeBytes();
    }

    /// Returns an offset shortly after all batches that start before `position`, or -1 if the only
    /// such bound is the end of the segment.
    public long offsetBehind(int position) {
        return position >= segment.sizeBytes() ? -1 : segment.offsets().offsetBehind(position);
    }

    /// Returns the segment's end offset from the headers after the last index entry, or -1 if they
    /// are unreadable. Leaves no file open and no index data in memory.
    public long endOffset() {
        if (segment.sizeBytes() == 0) {
            return segment.baseOffset();
        }
        try {
            return endOffsetByHeaders();
        } finally {
            segment.offsets().file().reset();
            segment.offsets().file().file().letGo();
            segment.file().letGo();
        }
    }

    private long endOffsetByHeaders() {
        var offsets = segment.offsets();
        int last = offsets.file().isWhole() ? offsets.file().count() - 1 : -1;
        int start = last < 0 ? 0 : offsets.position(last);
        if (start < 0 || start >= segment.sizeBytes()) {
            return -1;
        }
        var scanner = segment.batchesFrom(start);
        long end = -1;
        while (scanner.next()) {
            end = scanner.lastOffset() + 1;
        }
        return scanner.flaw() == null ? end : -1;
    }

    /// Returns an offset at or shortly before `offset` that was a batch boundary when the segment
    /// was written.
    public long offsetNotBehind(long offset) {
        int entry = segment.offsets().floor(offset);
        return entry < 1 ? segment.baseOffset() : segment.offsets().offset(entry - 1) + 1;
    }

    /// Returns the end offset of the records before `damage` that can be kept. The reported offset
    /// comes from the header of the preceding batch, which may itself be the corrupt one.
    public long soundEndBefore(LogDamage damage) {
        var batches = segment.batchesFrom(0);
        long next = segment.baseOffset();
        while (batches.next() && batches.position() < damage.position()) {
            boolean isLast = batches.position() + batches.sizeBytes() >= damage.position();
            if (isLast && (batches.baseOffset() != next || !batches.checkWhole())) {
                return Math.min(next, damage.fromOffset());
            }
            next = batches.lastOffset() + 1;
        }
        return damage.fromOffset();
    }

    /// Returns the first record at or after `fromOffset` whose timestamp is at least `timestampMs`.
    public Optional<RecordPoint> firstNotBefore(long timestampMs, long fromOffset) {
        segment.loadTimes();
        long next = Math.max(segment.times().offsetBefore(timestampMs), fromOffset);
        var batches = segment.batchesFrom(positionOf(next));
        while (batches.next()) {
            if (batches.maxTimestamp() >= timestampMs) {
                var found =
                        RecordSearch.firstNotBefore(
                                segment.file(), batches, timestampMs, fromOffset);
                if (found.isPresent()) {
                    return found;
                }
            }
            next = batches.lastOffset() + 1;
        }
        if (batches.flaw() != null) {
            throw segment.damaged(batches, next);
        }
        return Optional.empty();
    }

    /// Returns the first record with the largest timestamp among those at or after `fromOffset`.
    public Optional<RecordPoint> latestRecord(long fromOffset) {
        long latest = segment.maxTimestamp();
        if (fromOffset <= segment.baseOffset()) {
            return withTime(latest, fromOffset);
        }
        Optional<RecordPoint> within = Optional.empty();
        long behind = BatchLayout.NO_TIMESTAMP;
        var batches = segment.batchesFrom(positionOf(fromOffset));
        while (behind < latest && batches.next()) {
            if (batches.baseOffset() < fromOffset) { // Its header covers earlier records too.
                within = RecordSearch.latest(segment.file(), batches, fromOffset);
            } else {
                behind = Math.max(behind, batches.maxTimestamp());
            }
            if (segment.maxTimestampOffset() > batches.lastOffset()) {
                behind = latest;
            }
        }
        if (batches.flaw() != null) {
            throw segment.damaged(batches, fromOffset);
        }
        return within.isPresent() && within.get().timestampMs() >= behind
                ? within
                : withTime(behind, fromOffset);
    }

    private Optional<RecordPoint> withTime(long timestampMs, long fromOffset) {
        return timestampMs < 0 ? Optional.empty() : firstNotBefore(timestampMs, fromOffset);
    }
}
