package io.moldau.log;

/// Caches the file positions at which recent appends and reads ended, so that a read from one of
/// those offsets needs no index lookup. Confined to the partition's shard thread.
final class RecentPositions {
    private final PositionHints appendedAt = new PositionHints();
    private final PositionHints readUpTo = new PositionHints();

    /// Records that the log end offset `endOffset` is at `position` in the active segment.
    void onAppended(long endOffset, int position) {
        appendedAt.put(endOffset, position);
    }

    /// Records that a read ended at `nextOffset`, which is at `position` in its segment.
    void onRead(long nextOffset, int position) {
        readUpTo.put(nextOffset, position);
    }

    /// Returns the position of the offset, or -1 if it is not cached.
    int find(long offset) {
        int position = appendedAt.find(offset);
        return position < 0 ? readUpTo.find(offset) : position;
    }

    /// Clears the cache after a truncation or compaction.
    void clear() {
        appendedAt.clear();
        readUpTo.clear();
    }
}
