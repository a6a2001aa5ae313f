package io.moldau.log.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Validates the batches that a follower receives. The leader has already validated their records,
/// so these checks only detect corruption and broker bugs.
public final class ReplicaBatchValidator {
    private ReplicaBatchValidator() {}

    /// Validates the batch at index `at`. Returns the error, or null if the batch is valid.
    ///
    /// @param leaderEpoch the epoch of the leader that sent the batch
    public static @Nullable String validate(
            ByteBuffer records, int at, int limit, long logEndOffset, int leaderEpoch) {
        if (limit - at < BatchLayout.HEADER_BYTES) {
            return "incomplete batch header";
        }
        long size = BatchLayout.sizeBytes(records, at);
        if (size < BatchLayout.HEADER_BYTES || size > limit - at) {
            return "invalid batch size " + size;
        }
        if (BatchLayout.magic(records, at) != BatchLayout.MAGIC) {
            return "unknown message format " + BatchLayout.magic(records, at);
        }
        if (BatchLayout.baseOffset(records, at) < logEndOffset
                || BatchLayout.lastOffsetDelta(records, at) < 0) {
            return "invalid offsets in the batch at offset %s; the log end offset is %s"
                    .formatted(BatchLayout.baseOffset(records, at), logEndOffset);
        }
        if (BatchLayout.leaderEpoch(records, at) > leaderEpoch) {
            return "batch has leader epoch %s, later than the leader's epoch %s"
                    .formatted(BatchLayout.leaderEpoch(records, at), leaderEpoch);
        }
        return BatchLayout.computeCrc(records, at, (int) size) == BatchLayout.crc(records, at)
                ? null
                : "CRC mismatch in the batch at offset " + BatchLayout.baseOffset(records, at);
    }
}
