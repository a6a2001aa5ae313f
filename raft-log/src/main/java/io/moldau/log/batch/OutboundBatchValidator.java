package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Validates batches before the leader sends them to a follower. Checks the offsets and leader
/// epochs, which the CRC does not cover; the follower validates the rest.
///
/// Only batch headers are read.
public final class OutboundBatchValidator {
    private OutboundBatchValidator() {}

    /// Returns the first error, or null if the batches are valid.
    ///
    /// @param from an offset in or before the first batch
    /// @param to the exclusive end offset of the batches
    /// @param gapless true if compaction has not removed any offsets
    /// @param epochs maps an offset to its leader epoch, or to -1 if that is unknown
    public static @Nullable String validate(
            ByteBuffer batches, long from, long to, boolean gapless, LongToIntFunction epochs) {
        var continuity = new BatchContinuityCheck(from, to, gapless, epochs);
        for (int at = batches.position(); at < batches.limit(); ) {
            if (batches.limit() - at < BatchLayout.HEADER_BYTES) {
                return "incomplete batch header";
            }
            long size = BatchLayout.sizeBytes(batches, at);
            if (size < BatchLayout.HEADER_BYTES || size > batches.limit() - at) {
                return "invalid batch size " + size;
            }
            var error = continuity.validateNext(batches, at);
            if (error != null) {
                return error;
            }
            at += (int) size;
        }
        return continuity.validateEnd();
    }
}
