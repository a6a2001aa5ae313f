package io.moldau.log.segment;

import io.moldau.env.Invariant;

/// A sparse index from offsets to file positions, with one entry per `index.interval.bytes` of
/// records.
///
/// ```
/// last offset of a batch, relative to the base offset i32 | file position of the batch i32
/// ```
final class OffsetIndex {
    static final int ENTRY_BYTES = 8;

    private final IndexFile entries;
    private final long baseOffset;

    OffsetIndex(PooledFile file, long baseOffset) {
        this(new IndexFile(file, ENTRY_BYTES), baseOffset);
    }

    private OffsetIndex(IndexFile entries, long baseOffset) {
        this.entries = entries;
        this.baseOffset = baseOffset;
    }

    /// See [IndexFile#copy].
    OffsetIndex copy() {
        return new OffsetIndex(entries.copy(), baseOffset);
    }

    IndexFile file() {
        return entries;
    }

    void add(long lastOffset, int position) {
        var into = entries.append();
        int previousAt = into.position() - ENTRY_BYTES; // Negative if it is not buffered.
        int relative = (int) (lastOffset - baseOffset);
        Invariant.check(
                previousAt < 0
                        || (into.getInt(previousAt) < relative
                                && into.getInt(previousAt + Integer.BYTES) < position),
                "index entry for offset %s at position %s does not follow the previous entry",
                lastOffset,
                position);
        into.putInt(relative).putInt(position);
    }

    long offset(int index) {
        int at = entries.locate(index);
        return baseOffset + entries.buffer(index).getInt(at);
    }

    int position(int index) {
        int at = entries.locate(index);
        return entries.buffer(index).getInt(at + Integer.BYTES);
    }

    /// Returns the position of a batch at or before the one that contains `offset`.
    int positionBefore(long offset) {
        int index = floor(offset);
        return index < 0 ? 0 : Math.max(0, position(index));
    }

    /// Returns the first entry whose position is at least `position`, or -1 if there is none.
    int ceilingOfPosition(int position) {
        int low = 0;
        int high = entries.count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position(middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < entries.count() ? low : -1;
    }

    /// Returns the last entry whose offset is at most `offset`, or -1 if there is none.
    int floor(long offset) {
        return entries.floor(offset, this::offset);
    }

    void clear() {
        entries.reset();
        entries.truncateTo(0);
    }

    /// Removes the entries for batches that start at or after `position`.
    void truncateToPosition(int position) {
        int keep = entries.count();
        while (keep > 0 && position(keep - 1) >= position) {
            keep--;
        }
        entries.truncateTo(keep);
    }

    /// Returns true if offsets and positions increase strictly and all positions are below
    /// `sizeBytes`.
    boolean isValid(long sizeBytes) {
        if (!entries.isWellFormed()) {
            return false;
        }
        long lastOffset = -1;
        int lastPosition = -1;
        for (int i = 0; i < entries.count(); i++) {
            int position = position(i);
            if (position <= lastPosition || position >= sizeBytes || offset(i) <= lastOffset) {
                return false;
            }
            lastPosition = position;
            lastOffset = offset(i);
        }
        return true;
    }
}
