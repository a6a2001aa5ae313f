package io.moldau.chaos.check;

/// The state of one key in a history: the mapping between values and offsets, and the flags of each
/// value.
///
/// It uses about 17 bytes per record if values and offsets are dense.
final class KeyRecords {
    /// A producer invoked a send of the value.
    static final int INVOKED = 1;

    /// The send was acknowledged, with or without an offset.
    static final int ACKNOWLEDGED = 1 << 1;

    /// The send definitely failed.
    static final int FAILED = 1 << 2;

    /// A consumer received the value in an operation that succeeded.
    static final int READ = 1 << 3;

    /// A consumer received the value in an operation with any outcome.
    static final int POLLED = 1 << 4;

    /// The value was already reported as a duplicate.
    static final int DUPLICATE_REPORTED = 1 << 5;

    static final long ABSENT = PagedLongs.ABSENT;

    private final long key;
    private final PagedLongs offsets = new PagedLongs();
    private final PagedLongs values = new PagedLongs();
    private final PagedFlags flags = new PagedFlags();

    /// The gaps in the offsets that consumers read, as (process, history index, previous offset,
    /// next offset) tuples.
    private final LongList gaps = new LongList();

    private long highestRead = -1;

    KeyRecords(long key) {
        this.key = key;
    }

    long key() {
        return key;
    }

    /// @return the previous flags of the value
    int setFlag(long value, int flag) {
        return flags.add(value, flag);
    }

    int flags(long value) {
        return flags.get(value);
    }

    /// Records the offset of a value unless it already has one.
    ///
    /// @return the previous offset, or [#ABSENT] if there was none
    long putOffsetIfAbsent(long value, long offset) {
        long previous = offsets.get(value);
        if (previous == ABSENT) {
            offsets.put(value, offset);
        }
        return previous;
    }

    /// Records the value at an offset unless it already has one.
    ///
    /// @return the previous value, or [#ABSENT] if there was none
    long putValueIfAbsent(long offset, long value) {
        long previous = values.get(offset);
        if (previous == ABSENT) {
            values.put(offset, value);
        }
        return previous;
    }

    /// Returns the offset of a value, or [#ABSENT] if it is unknown.
    long offsetOf(long value) {
        return offsets.get(value);
    }

    /// Returns the value at an offset, or [#ABSENT] if it is unknown.
    long valueAt(long offset) {
        return values.get(offset);
    }

    void onRead(long offset) {
        highestRead = Math.max(highestRead, offset);
    }

    /// Returns the highest offset of a [#READ] value, or -1 if there is none.
    long highestRead() {
        return highestRead;
    }

    void forEachValue(PagedFlags.Visitor visitor) {
        flags.forEach(visitor);
    }

    void addGap(int process, long index, long from, long to) {
        gaps.add(process);
        gaps.add(index);
        gaps.add(from);
        gaps.add(to);
    }

    interface GapVisitor {
        /// @param from the last offset before the gap
        /// @param to the first offset after the gap
        void gap(int process, long index, long from, long to);
    }

    void forEachGap(GapVisitor visitor) {
        for (int i = 0; i < gaps.size(); i += 4) {
            visitor.gap((int) gaps.get(i), gaps.get(i + 1), gaps.get(i + 2), gaps.get(i + 3));
        }
    }
}
