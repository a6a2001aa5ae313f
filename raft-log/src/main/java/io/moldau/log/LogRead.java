package io.moldau.log;

import io.moldau.log.segment.FileSlice;
import org.jspecify.annotations.Nullable;

/// The result of a read. The caller must release the slice.
///
/// @param slice the batches starting with the one that contains `startOffset`, of which the last
///   may be partial; null if there is nothing to read
public record LogRead(
        @Nullable FileSlice slice, long startOffset, long logStartOffset, long logEndOffset) {
    LogRead with(FileSlice found) {
        return new LogRead(found, startOffset, logStartOffset, logEndOffset);
    }

    /// Returns the size of the slice, or 0 if there is nothing to read.
    public int sizeBytes() {
        return slice == null ? 0 : slice.length();
    }
}
