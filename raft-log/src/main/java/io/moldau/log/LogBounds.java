package io.moldau.log;

import io.moldau.env.Invariant;

/// The start offset, end offset and size of one log. The shard thread writes them and any thread
/// may read them. The checkpoint thread sets the durable start offset.
final class LogBounds {
    private final OffsetChanges changes;
    private volatile long startOffset;
    private volatile long endOffset;
    private volatile long sizeBytes;
    private volatile long durableStartOffset;

    LogBounds(long startOffset, long endOffset, long sizeBytes, OffsetChanges changes) {
        Invariant.check(
                0 <= startOffset && startOffset <= endOffset,
                "invalid log range: start offset %s, end offset %s",
                startOffset,
                endOffset);
        this.changes = changes;
        this.startOffset = startOffset;
        this.endOffset = endOffset;
        this.sizeBytes = sizeBytes;
    }

    long startOffset() {
        return startOffset;
    }

    /// Returns the lowest log start offset that is possible after a crash.
    long durableStartOffset() {
        return Math.min(durableStartOffset, startOffset);
    }

    void onStartStored(long offset) {
        durableStartOffset = offset;
    }

    /// Returns the next offset to be assigned.
    long endOffset() {
        return endOffset;
    }

    /// Returns the total size of the segment files.
    long sizeBytes() {
        return sizeBytes;
    }

    /// Advances the log start offset to `offset`.
    void startAt(long offset) {
        Invariant.check(
                startOffset <= offset && offset <= endOffset,
                "log with offsets %s to %s cannot start at %s",
                startOffset,
                endOffset,
                offset);
        startOffset = offset;
        changes.onChanged();
    }

    /// Resets the log to empty; the next record gets `offset`.
    void restartAt(long offset, long newSizeBytes) {
        Invariant.check(offset >= 0, "log cannot restart at negative offset %s", offset);
        startOffset = offset;
        endOffset = offset;
        sizeBytes = newSizeBytes;
        changes.onChanged();
    }

    void onAppended(long newEndOffset, int bytes) {
        Invariant.check(
                newEndOffset > endOffset && bytes > 0,
                "invalid append of %s bytes: log end offset would move from %s to %s",
                bytes,
                endOffset,
                newEndOffset);
        long newSize = sizeBytes + bytes;
        endOffset = newEndOffset;
        sizeBytes = newSize;
        changes.onChanged();
    }

    /// Lowers the log end offset to `offset` after a truncation.
    void endAt(long offset, long newSizeBytes) {
        Invariant.check(
                startOffset <= offset && offset <= endOffset,
                "log with offsets %s to %s cannot be truncated to %s",
                startOffset,
                endOffset,
                offset);
        endOffset = offset;
        sizeBytes = newSizeBytes;
        changes.onChanged();
    }

    void resize(long newSizeBytes) {
        sizeBytes = newSizeBytes;
    }
}
