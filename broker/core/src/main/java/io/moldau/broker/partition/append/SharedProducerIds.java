package io.moldau.broker.partition.append;

import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchContent;
import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Keeps two producers of a pair apart that have the same ID, because each cluster allocated it
/// before the pair existed.
///
/// Producers move with the primary's role, so neither the ID nor the leader epoch tells whether a
/// batch repeats a stored one. Only its records do.
@NullMarked
final class SharedProducerIds {
    private SharedProducerIds() {}

    /// Returns the log's result, or an error that makes the producer bump its epoch (KIP-360) if
    /// the log has taken it for another one.
    ///
    /// @param records a batch that the log has not appended
    static AppendResult check(ByteBuffer records, AppendResult result, PartitionLog log) {
        int at = records.position();
        boolean collides =
                switch (result) {
                    case AppendResult.Duplicate duplicate -> !isStored(records, duplicate, log);
                    case AppendResult.Rejected rejected ->
                            rejected.error() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                                    && BatchLayout.baseSequence(records, at) == 0;
                    case AppendResult.Appended _ -> false;
                };
        return collides
                ? AppendResult.Rejected.of(
                        Errors.UNKNOWN_PRODUCER_ID,
                        "a producer of the pair's other cluster has the same producer ID %s"
                                .formatted(BatchLayout.producerId(records, at)))
                : result;
    }

    /// Returns false also if retention or compaction has removed records of the stored batch.
    private static boolean isStored(
            ByteBuffer records, AppendResult.Duplicate duplicate, PartitionLog log) {
        if (duplicate.baseOffset() < log.logStartOffset()) {
            return false;
        }
        var read = log.read(duplicate.baseOffset(), log.logEndOffset(), 1, true);
        var slice = read.slice();
        if (slice == null) {
            return false;
        }
        var stored = ByteBuffer.allocate(read.sizeBytes());
        try {
            slice.readFully(stored);
        } finally {
            slice.release();
        }
        var sent = ByteBuffer.allocate(records.remaining()).put(records.duplicate()).flip();
        return BatchLayout.baseOffset(stored, 0) == duplicate.baseOffset()
                && BatchContent.isSame(sent, stored.flip());
    }
}
