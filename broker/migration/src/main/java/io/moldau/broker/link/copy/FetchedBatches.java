package io.moldau.broker.link.copy;

import io.moldau.broker.link.common.LinkException;
import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;

/// The whole batches of a fetch response that continue the local log.
///
/// @param bytes empty if there are none
/// @param endOffset the log end offset after their append
/// @param maxTimestampMs the largest timestamp of the last batch
/// @param hasGaps true if compaction has removed records before or within the batches
record FetchedBatches(ByteBuffer bytes, long endOffset, long maxTimestampMs, boolean hasGaps) {
    /// A longer gap could exceed the relative offsets of a segment's indexes.
    private static final long GAP_MAX = 1L << 30;

    private static final int MAGIC_END = 17;

    /// Checks the fields that the CRC does not cover. Only batch headers are read. If a batch
    /// cannot be copied, the ones before it are returned, and it is the first of the next response.
    ///
    /// @param endOffset the local log end offset
    /// @param lastEpoch the leader epoch of the last local batch, or -1
    /// @throws LinkException if the first batch cannot be copied
    static FetchedBatches of(ByteBuffer records, long endOffset, int lastEpoch)
            throws LinkException {
        int from = records.position();
        int at = from;
        long next = endOffset;
        int epoch = lastEpoch;
        long timestampMs = BatchLayout.NO_TIMESTAMP;
        long count = 0;
        while (records.limit() - at >= MAGIC_END) {
            long size = BatchLayout.sizeBytes(records, at);
            if (size > records.limit() - at) {
                break;
            }
            var problem = problemOf(records, at, next, epoch);
            if (!problem.isEmpty() && at == from) {
                throw new LinkException(problem);
            }
            boolean followsLongGap = BatchLayout.baseOffset(records, at) - next > GAP_MAX;
            if (problem.isEmpty() && followsLongGap && at == from) {
                return filler(next + GAP_MAX, BatchLayout.leaderEpoch(records, at));
            }
            if (!problem.isEmpty() || followsLongGap) {
                break;
            }
            next = BatchLayout.lastOffset(records, at) + 1;
            epoch = BatchLayout.leaderEpoch(records, at);
            timestampMs = BatchLayout.maxTimestamp(records, at);
            count += BatchLayout.recordCount(records, at);
            at += (int) size;
        }
        return new FetchedBatches(
                records.slice(from, at - from), next, timestampMs, count < next - endOffset);
    }

    private static String problemOf(ByteBuffer records, int at, long next, int lastEpoch) {
        long baseOffset = BatchLayout.baseOffset(records, at);
        if (BatchLayout.magic(records, at) != BatchLayout.MAGIC) {
            return "offset %s has message format %s, which Moldau does not store; delete the older records on the source with kafka-delete-records"
                    .formatted(baseOffset, BatchLayout.magic(records, at));
        }
        if (BatchLayout.sizeBytes(records, at) < BatchLayout.HEADER_BYTES) {
            return "the source's batch at offset %s is corrupt".formatted(baseOffset);
        }
        if (baseOffset < next) {
            return "the source's log differs from the copy: a batch starts at offset %s, but the copy ends at %s"
                    .formatted(baseOffset, next);
        }
        return BatchLayout.leaderEpoch(records, at) < lastEpoch
                ? "the source's log differs from the copy: the leader epoch decreases at offset %s"
                        .formatted(baseOffset)
                : "";
    }

    /// Returns an empty batch that makes the log end at `endOffset`, for offsets that compaction
    /// has removed. It covers only the last one, so it cannot overlap a batch of another replica.
    static FetchedBatches filler(long endOffset, int epoch) {
        return new FetchedBatches(
                BatchLayout.withoutRecords(endOffset - 1, endOffset - 1, epoch),
                endOffset,
                BatchLayout.NO_TIMESTAMP,
                true);
    }

    /// Returns the offset at which an empty log must start to accept the response.
    static long firstOffset(ByteBuffer records, long fetchOffset) {
        return records.remaining() < MAGIC_END
                        || BatchLayout.magic(records, records.position()) != BatchLayout.MAGIC
                ? fetchOffset
                : Math.min(fetchOffset, BatchLayout.baseOffset(records, records.position()));
    }
}
