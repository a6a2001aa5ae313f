package io.moldau.benchmarks;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Builds uncompressed 16 KB record batches, as a producer sends them.
final class BenchmarkBatches {
    static final int BATCH_BYTES = 16 * 1024;
    static final long PRODUCER_ID = 4711;

    private static final int HEADER_BYTES = 61;
    private static final int RECORD_OVERHEAD_BYTES = 8;
    private static final int CRC_OFFSET = 17;
    private static final int ATTRIBUTES_OFFSET = 21;
    private static final int BASE_SEQUENCE_OFFSET = 53;

    private BenchmarkBatches() {}

    /// Returns the number of records of this size that fit into one batch.
    static int recordsPerBatch(int valueBytes) {
        return Math.max(1, (BATCH_BYTES - HEADER_BYTES) / (valueBytes + RECORD_OVERHEAD_BYTES));
    }

    static ByteBuffer build(int records, int valueBytes, boolean idempotent, long nowMs) {
        var random = new Random(records);
        var simpleRecords = new SimpleRecord[records];
        for (int i = 0; i < records; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            simpleRecords[i] = new SimpleRecord(nowMs, value);
        }
        return toBatch(simpleRecords, idempotent);
    }

    /// Builds a batch whose record keys are chosen at random from `keys` distinct values.
    static ByteBuffer buildKeyed(Random random, int keys, int records, int valueBytes, long nowMs) {
        var simpleRecords = new SimpleRecord[records];
        for (int i = 0; i < records; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            var key = String.format(Locale.ROOT, "customer-%07d", random.nextInt(keys));
            simpleRecords[i] = new SimpleRecord(nowMs, key.getBytes(StandardCharsets.UTF_8), value);
        }
        return toBatch(simpleRecords, false);
    }

    private static ByteBuffer toBatch(SimpleRecord[] records, boolean idempotent) {
        return MemoryRecords.withRecords(
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        0L,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        idempotent ? PRODUCER_ID : RecordBatch.NO_PRODUCER_ID,
                        idempotent ? (short) 0 : RecordBatch.NO_PRODUCER_EPOCH,
                        idempotent ? 0 : RecordBatch.NO_SEQUENCE,
                        0,
                        false,
                        records)
                .buffer();
    }

    /// Sets the base sequence of an idempotent producer's batch and recomputes its CRC.
    static void setBaseSequence(ByteBuffer batch, int baseSequence, CRC32C crc) {
        batch.putInt(BASE_SEQUENCE_OFFSET, baseSequence);
        int limit = batch.limit();
        batch.position(ATTRIBUTES_OFFSET);
        crc.reset();
        crc.update(batch);
        batch.position(0).limit(limit);
        batch.putInt(CRC_OFFSET, (int) crc.getValue());
    }

    static ByteBuffer directCopy(ByteBuffer source) {
        var copy = ByteBuffer.allocateDirect(source.remaining());
        copy.put(source.duplicate()).flip();
        return copy;
    }

    static ByteBuffer heapCopy(ByteBuffer source) {
        var copy = ByteBuffer.allocate(source.remaining());
        copy.put(source.duplicate()).flip();
        return copy;
    }
}
