package io.moldau.log.journal;

import org.jspecify.annotations.NullMarked;

/// The batches at the end of a segment that wait for the journal. The shard creates it, the
/// journal's thread writes it, and the shard then reads the result.
@NullMarked
public final class JournalEntry {
    final JournaledSegment segment;
    final int position;
    final int endPosition;
    private final long endOffset;
    private boolean failed;

    JournalEntry(JournaledSegment segment, int position, int endPosition, long endOffset) {
        this.segment = segment;
        this.position = position;
        this.endPosition = endPosition;
        this.endOffset = endOffset;
    }

    public JournaledSegment segment() {
        return segment;
    }

    /// Returns the offset after the last batch.
    public long endOffset() {
        return endOffset;
    }

    /// Returns true if the journal was full or has failed. The log must then sync in place.
    public boolean hasFailed() {
        return failed;
    }

    void fail() {
        failed = true;
        segment.onEntryFailed(endPosition);
    }
}
