package io.moldau.chaos.sim.disk;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Builds the batches of the compacted topic. They have the same record counts and values as
/// [SimBatches], but each record has a key, and two thirds are tombstones.
///
/// A producer uses each key only for a while, so that a wrong value is not always overwritten.
public final class KeyedBatches {
    private static final int RECORDS_PER_NEW_KEY = 4;
    private static final int KEYS_IN_USE = 5;
    private static final long FIRST_TRANSACTIONAL_KEY = 1_000_000;
    private static final long TIMESTAMP_MS = 1_000;

    private KeyedBatches() {}

    /// See [SimBatches#of].
    public static ByteBuffer of(long first, boolean idempotent) {
        return idempotent
                ? of(
                        first,
                        SimRecords.producer(first),
                        (short) SimRecords.epoch(first),
                        (int) SimRecords.sequence(first) - 1,
                        false)
                : of(first, BatchLayout.NO_PRODUCER_ID, (short) -1, -1, false);
    }

    /// See [SimBatches#inTransaction].
    public static ByteBuffer inTransaction(long first, long producerId, short epoch, int sequence) {
        return of(first, producerId, epoch, sequence, true);
    }

    private static ByteBuffer of(
            long first, long producerId, short epoch, int sequence, boolean transactional) {
        var records = new SimpleRecord[SimBatches.recordCountFor(first)];
        for (int i = 0; i < records.length; i++) {
            long value = first + i;
            int hash = (int) ((value * 0xbf58476d1ce4e5b9L) >>> 40);
            long key =
                    (transactional ? FIRST_TRANSACTIONAL_KEY : 0)
                            + SimRecords.sequence(value) / RECORDS_PER_NEW_KEY
                            + hash % KEYS_IN_USE;
            records[i] =
                    new SimpleRecord(
                            TIMESTAMP_MS, bytesOf(key), hash % 3 != 0 ? null : bytesOf(value));
        }
        return MemoryRecords.withRecords(
                        BatchLayout.MAGIC,
                        0,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        producerId,
                        epoch,
                        sequence,
                        -1,
                        transactional,
                        records)
                .buffer();
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
