package io.moldau.log;

import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentCheck;
import org.jspecify.annotations.Nullable;

/// A scrub of one segment in progress. The shard thread obtains it from [PartitionLog#beginScrub],
/// any thread calls [#read] until it returns false, and the shard thread passes it to
/// [PartitionLog#completeScrub]. The log remains in use meanwhile.
public final class ScrubTicket implements AutoCloseable {
    private final Segment segment;
    private final SegmentCheck check;
    private final @Nullable AbortedCheck aborted;
    private final int truncations;
    private final long endOffset;

    /// @param aborted null for the active segment, whose transaction index may still change
    ScrubTicket(
            Segment segment,
            SegmentCheck check,
            @Nullable AbortedCheck aborted,
            int truncations,
            long endOffset) {
        this.segment = segment;
        this.check = check;
        this.aborted = aborted;
        this.truncations = truncations;
        this.endOffset = endOffset;
    }

    /// Returns the offset at which this scrub ends and the next scrub of the log starts.
    public long endOffset() {
        return endOffset;
    }

    /// Returns the number of bytes to be scrubbed.
    public long sizeBytes() {
        return check.sizeBytes();
    }

    /// Reads about `maxBytes` more, and at least one batch. Returns true if more remains.
    public boolean read(int maxBytes) {
        boolean more = check.read(maxBytes);
        if (aborted != null && check.isWhole()) {
            aborted.compare();
        }
        return more;
    }

    /// Returns the corruption found in the file as it was when the scrub began, or null if there is
    /// none.
    @Nullable LogDamage damage() {
        return check.damage();
    }

    /// Like [#damage()], for a log without gaps: also reports a file that ends early at a batch
    /// boundary.
    @Nullable LogDamage damageOrLoss() {
        return check.isWhole() && check.nextOffset() < endOffset
                ? new LogDamage(
                        segment.file().path(),
                        check.sizeBytes(),
                        check.nextOffset(),
                        endOffset,
                        "the records up to %s are missing".formatted(endOffset))
                : check.damage();
    }

    /// Rebuilds the segment's transaction index if it is corrupt. Returns the corruption if that is
    /// not possible.
    @Nullable LogDamage mendAborted() {
        return aborted == null ? null : aborted.mend(segment);
    }

    Segment segment() {
        return segment;
    }

    int truncations() {
        return truncations;
    }

    /// Releases the file. Must always be called.
    @Override
    public void close() {
        check.close();
    }
}
