package io.moldau.broker.link.copy;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Converts local batches to the writes that give the source the same offsets.
///
/// Committed records become plain batches. Every other offset (a marker, an aborted record, or one
/// that was deleted) is filled with an abort marker, which no consumer receives.
final class ReversePlan {
    /// The size up to which small batches are merged, since each write costs a round trip.
    private static final int MERGED_BYTES = 64 * 1024;

    /// A write that takes `count` offsets.
    ///
    /// @param batch the records, without a producer; null for markers
    record Step(long count, @Nullable ByteBuffer batch, long maxTimestampMs) {}

    private final Deque<Step> steps = new ArrayDeque<>();
    private final List<SimpleRecord> run = new ArrayList<>();
    private final int mergedBytes;
    private CompressionType runCodec = CompressionType.NONE;
    private int runBytes;
    private long next;

    private ReversePlan(long from, int maxMessageBytes) {
        this.next = from;
        this.mergedBytes = Math.min(MERGED_BYTES, maxMessageBytes / 2);
    }

    /// Returns the writes for the offsets from `from` to the end of `local`.
    ///
    /// @throws org.apache.kafka.common.errors.CorruptRecordException if a batch is corrupt
    static Deque<Step> of(LocalBatches local, long from, int maxMessageBytes) {
        var plan = new ReversePlan(from, maxMessageBytes);
        plan.fillUpTo(local.position().startOffset());
        for (var batch : local.batches()) {
            if (batch.lastOffset() >= plan.next) {
                batch.ensureValid();
                if (local.isVisible(batch)) {
                    plan.add(batch);
                }
                plan.fillUpTo(batch.nextOffset());
            }
        }
        plan.endRun();
        return plan.steps;
    }

    private void add(MutableRecordBatch batch) {
        if (runBytes + batch.sizeInBytes() > mergedBytes || batch.compressionType() != runCodec) {
            endRun();
        }
        if (batch.sizeInBytes() >= mergedBytes / 2 && isReusable(batch)) {
            endRun();
            fillUpTo(batch.baseOffset());
            var bytes = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(bytes);
            BatchLayout.putOffsetAndEpoch(bytes.flip(), 0, 0, -1);
            steps.add(new Step(batch.nextOffset() - next, bytes, batch.maxTimestamp()));
            next = batch.nextOffset();
            return;
        }
        runCodec = batch.compressionType();
        for (var record : batch) {
            if (record.offset() >= next) {
                fillUpTo(record.offset());
                run.add(new SimpleRecord(record));
                next++;
            }
        }
        runBytes += batch.sizeInBytes();
    }

    /// Returns true if the source accepts the batch's records as they are.
    private boolean isReusable(MutableRecordBatch batch) {
        return batch.baseOffset() >= next
                && batch.countOrNull() == batch.nextOffset() - batch.baseOffset()
                && batch.timestampType() == TimestampType.CREATE_TIME
                && batch.deleteHorizonMs().isEmpty();
    }

    private void fillUpTo(long offset) {
        if (offset > next) {
            endRun();
            boolean extendsMarkers = !steps.isEmpty() && steps.getLast().batch() == null;
            long count = offset - next + (extendsMarkers ? steps.removeLast().count() : 0);
            steps.add(new Step(count, null, BatchLayout.NO_TIMESTAMP));
            next = offset;
        }
    }

    private void endRun() {
        if (!run.isEmpty()) {
            var records =
                    MemoryRecords.withRecords(
                            Compression.of(runCodec).build(), run.toArray(SimpleRecord[]::new));
            steps.add(new Step(run.size(), records.buffer(), run.getLast().timestamp()));
            run.clear();
        }
        runBytes = 0;
    }
}
