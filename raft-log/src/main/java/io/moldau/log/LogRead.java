package io.moldau.log;

import io.moldau.log.segment.FileSlice;
import org.jspecify.annotations.Nullable;

/// The result of a read. The caller must release the slice.
///
/// @param slice the batches starting with the one that contains `startOffset`, of which the last
///   may be partial; null if there is nothing to read
/// @param hasLaterSegment whether a later segment has records below the limit of the read, which
///   never crosses the end of a segment
public record LogRead(
        @Nullable FileSlice slice,
        long startOffset,
        long logStartOffset,
        long logEndOffset,
        boolean hasLaterSegment) {
    public LogRead(
            @Nullable FileSlice slice, long startOffset, long logStartOffset, long logEndOffset) {
        this(slice, startOffset, logStartOffset, logEndOffset, false);
    }

    LogRead with(FileSlice found, boolean isContinued) {
        return new LogRead(found, startOffset, logStartOffset, logEndOffset, isContinued);
    }

    /// Returns the size of the slice, or 0 if there is nothing to read.
    public int sizeBytes() {
        return slice == null ? 0 : slice.length();
    }
}
