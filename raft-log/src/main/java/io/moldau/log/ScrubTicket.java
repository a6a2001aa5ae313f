package io.moldau.log;

import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentCheck;
import org.jspecify.annotations.Nullable;

/// A scrub of one segment in progress. The shard thread obtains it from [LogScrubber#begin], any
/// thread calls [#read] until it returns false, and the shard thread passes it to
/// [LogScrubber#complete]. The log remains in use meanwhile.
public final class ScrubTicket implements AutoCloseable {
    private final Segment segment;
    private final SegmentCheck check;
    private final @Nullable TransactionIndexCheck txnIndexCheck;
    private final int truncations;
    private final long endOffset;

    /// @param txnIndexCheck null for the active segment, whose transaction index may still change
    ScrubTicket(
            Segment segment,
            SegmentCheck check,
            @Nullable TransactionIndexCheck txnIndexCheck,
            int truncations,
            long endOffset) {
        this.segment = segment;
        this.check = check;
        this.txnIndexCheck = txnIndexCheck;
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
        if (txnIndexCheck != null && check.isVerified()) {
            txnIndexCheck.compare();
        }
        return more;
    }

    /// Returns the corruption found in the file as it was when the scrub began, or null if there is
    /// none.
    @Nullable LogCorruption corruption() {
        return check.corruption();
    }

    /// Like [#corruption()], for a log without gaps: also reports a file that ends early at a batch
    /// boundary.
    @Nullable LogCorruption corruptionOrLoss() {
        return check.isVerified() && check.nextOffset() < endOffset
                ? new LogCorruption(
                        segment.file().path(),
                        check.sizeBytes(),
                        check.nextOffset(),
                        endOffset,
                        "the records up to %s are missing".formatted(endOffset))
                : check.corruption();
    }

    /// Rebuilds the segment's transaction index if it is corrupt. Returns the corruption if that is
    /// not possible.
    @Nullable LogCorruption repairTransactionIndex() {
        return txnIndexCheck == null ? null : txnIndexCheck.repair(segment);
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
