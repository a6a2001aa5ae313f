package io.moldau.broker.link.copy;

import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.LinkedLog.Position;
import io.moldau.log.EpochEnd;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Batches of a local log below its last stable offset, copied to the heap.
///
/// @param bytes the batches, of which the last may be partial
public record LocalBatches(Position position, ByteBuffer bytes, List<AbortedTransaction> aborted) {
    /// Reads at least the batch that contains `offset`, if it is stable. Returns null if the log is
    /// unavailable.
    static @Nullable LocalBatches read(LinkedLog log, long offset, int maxBytes) {
        return copyOf(log.readStable(offset, maxBytes).join());
    }

    /// Like [#require], but also reads the batches of open transactions.
    public static LocalBatches requireCommitted(LinkedLog log, long offset, int maxBytes)
            throws IOException {
        return available(copyOf(log.read(offset, maxBytes, Position::highWatermark).join()));
    }

    private static @Nullable LocalBatches copyOf(LinkedLog.@Nullable StableRead read) {
        if (read == null) {
            return null;
        }
        var slice = read.read().slice();
        var bytes = ByteBuffer.allocate(read.read().sizeBytes());
        if (slice != null) {
            try {
                slice.readFully(bytes);
            } finally {
                slice.release();
            }
        }
        return new LocalBatches(read.position(), bytes.flip(), read.aborted());
    }

    /// Like [#read], but throws if the log is unavailable.
    static LocalBatches require(LinkedLog log, long offset, int maxBytes) throws IOException {
        return available(read(log, offset, maxBytes));
    }

    static EpochEnd endOfEpoch(LinkedLog log, int epoch) throws IOException {
        return available(log.endOfEpoch(epoch).join());
    }

    private static <T> T available(@Nullable T result) throws IOException {
        if (result == null) {
            throw new IOException("the local log is unavailable");
        }
        return result;
    }

    public Iterable<MutableRecordBatch> batches() {
        return MemoryRecords.readableRecords(bytes.duplicate()).batches();
    }

    /// Returns true if a `read_committed` consumer receives the batch's records.
    boolean isVisible(RecordBatch batch) {
        if (batch.isControlBatch() || !batch.isTransactional()) {
            return !batch.isControlBatch();
        }
        for (var transaction : aborted) {
            if (transaction.producerId() == batch.producerId()
                    && transaction.firstOffset() <= batch.lastOffset()
                    && batch.baseOffset() <= transaction.lastOffset()) {
                return false;
            }
        }
        return true;
    }

    /// Returns true if compaction has removed records from `offset` to the end of the batches.
    boolean hasGapsFrom(long offset) {
        long next = Math.max(offset, position.startOffset());
        for (var batch : batches()) {
            if (batch.baseOffset() > next
                    || batch.countOrNull() < batch.nextOffset() - batch.baseOffset()) {
                return true;
            }
            next = batch.nextOffset();
        }
        return false;
    }

    /// Returns true if the first batch is a [FetchedBatches#filler].
    boolean startsWithFiller() {
        return bytes.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.recordCount(bytes, 0) == 0
                && BatchLayout.producerId(bytes, 0) == BatchLayout.NO_PRODUCER_ID;
    }
}
