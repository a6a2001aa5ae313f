package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Builds batches as Kafka's own producer does, for tests.
///
/// `TestBatches.batch().producer(7, 0, 0).records(3).build()`
public final class TestBatches {
    private Compression compression = Compression.NONE;
    private long baseOffset;
    private int leaderEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
    private long producerId = RecordBatch.NO_PRODUCER_ID;
    private short producerEpoch = RecordBatch.NO_PRODUCER_EPOCH;
    private int baseSequence = RecordBatch.NO_SEQUENCE;
    private long firstTimestampMs = 1_000;
    private boolean transactional;
    private boolean control;
    private final List<SimpleRecord> records = new ArrayList<>();

    private TestBatches() {}

    public static TestBatches batch() {
        return new TestBatches();
    }

    /// Returns an uncompressed batch of `count` records with keys `k0`, `k1`… and values `v0`,
    /// `v1`….
    public static ByteBuffer batchOf(int count) {
        return batch().records(count).build();
    }

    /// Returns an uncompressed batch with one record for each value.
    public static ByteBuffer batchOf(String... values) {
        var builder = batch();
        for (var value : values) {
            builder.record(value);
        }
        return builder.build();
    }

    public TestBatches compressed(Compression codec) {
        compression = codec;
        return this;
    }

    /// Sets the base offset and leader epoch, for batches that do not come from a client.
    public TestBatches at(long offset, int epoch) {
        baseOffset = offset;
        leaderEpoch = epoch;
        return this;
    }

    public TestBatches producer(long id, int epoch, int sequence) {
        producerId = id;
        producerEpoch = (short) epoch;
        baseSequence = sequence;
        return this;
    }

    public TestBatches transactional() {
        transactional = true;
        return this;
    }

    public TestBatches control() {
        control = true;
        return this;
    }

    /// Sets the timestamp of the first record that has no explicit one. Each later record's is 1 ms
    /// higher.
    public TestBatches timestamps(long firstMs) {
        firstTimestampMs = firstMs;
        return this;
    }

    public TestBatches records(int count) {
        for (int i = 0; i < count; i++) {
            record(firstTimestampMs + i, "k" + i, "v" + i);
        }
        return this;
    }

    public TestBatches record(String value) {
        return record(firstTimestampMs + records.size(), "k", value);
    }

    public TestBatches record(long timestampMs, String key, String value) {
        return record(timestampMs, key, value, new Header[0]);
    }

    public TestBatches record(long timestampMs, String key, String value, Header... headers) {
        records.add(new SimpleRecord(timestampMs, utf8(key), utf8(value), headers));
        return this;
    }

    private static byte[] utf8(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the batch in a new heap buffer.
    public ByteBuffer build() {
        try (var builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(512),
                        RecordBatch.MAGIC_VALUE_V2,
                        compression,
                        TimestampType.CREATE_TIME,
                        baseOffset,
                        RecordBatch.NO_TIMESTAMP,
                        producerId,
                        producerEpoch,
                        baseSequence,
                        transactional,
                        control,
                        leaderEpoch)) {
            records.forEach(builder::append);
            var built = builder.build().buffer();
            var copy = ByteBuffer.allocate(built.remaining());
            return copy.put(built).flip();
        }
    }

    /// Like [#build], but returns a direct buffer.
    public ByteBuffer buildDirect() {
        var heap = build();
        return ByteBuffer.allocateDirect(heap.remaining()).put(heap).flip();
    }

    /// Returns `offset=value` for each record in a buffer of batches.
    public static List<String> values(ByteBuffer batches) {
        var values = new ArrayList<String>();
        for (var record : MemoryRecords.readableRecords(batches.duplicate()).records()) {
            var bytes = new byte[record.valueSize()];
            record.value().get(bytes);
            values.add(record.offset() + "=" + new String(bytes, StandardCharsets.UTF_8));
        }
        return values;
    }
}
