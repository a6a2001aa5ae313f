package io.moldau.chaos.sim.disk;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import java.nio.ByteBuffer;

/// Builds and reads record batches of a few fixed-size records whose values are consecutive
/// numbers.
///
/// The format is the v2 record batch of KIP-98.
public final class SimBatches {
    /// The size of a record without key and headers: one byte each for the length, attributes,
    /// timestamp delta, offset delta, key length and value length, then the value, then one byte
    /// for the header count.
    public static final int RECORD_BYTES = 6 + Long.BYTES + 1;

    /// The size of a batch with one record.
    public static final int BYTES = BatchLayout.HEADER_BYTES + RECORD_BYTES;

    private static final int RECORDS_MAX = 4;
    private static final int VALUE_POSITION = 6;
    private static final long TIMESTAMP_MS = 1_000;
    private static final short TRANSACTIONAL = 0x10;

    private SimBatches() {}

    /// Returns the number of records in the batch that starts with `record`. The count is
    /// deterministic, so a retry builds the same batch.
    public static int recordCountFor(long record) {
        return 1 + Math.floorMod((record * 0x9e3779b97f4a7c15L) >>> 33, RECORDS_MAX);
    }

    /// Encodes a small number as a one-byte zigzag varint.
    private static byte varint(int value) {
        return (byte) (value << 1 ^ value >> 31);
    }

    /// Builds a non-transactional batch as a producer sends it.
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

    /// Builds a transactional batch.
    ///
    /// @param sequence the zero-based sequence of the first record in this partition and producer
    ///   epoch
    public static ByteBuffer inTransaction(long first, long producerId, short epoch, int sequence) {
        return of(first, producerId, epoch, sequence, true);
    }

    private static ByteBuffer of(
            long first, long producerId, short epoch, int sequence, boolean transactional) {
        int count = recordCountFor(first);
        int bytes = BatchLayout.HEADER_BYTES + count * RECORD_BYTES;
        var batch = ByteBuffer.allocate(bytes);
        batch.putInt(8, bytes - BatchLayout.PREFIX_BYTES);
        batch.put(16, BatchLayout.MAGIC);
        batch.putShort(21, transactional ? TRANSACTIONAL : 0);
        batch.putInt(23, count - 1);
        batch.putLong(27, TIMESTAMP_MS).putLong(35, TIMESTAMP_MS);
        batch.putLong(43, producerId).putShort(51, epoch).putInt(53, sequence);
        batch.putInt(57, count);
        for (int i = 0; i < count; i++) {
            int at = BatchLayout.HEADER_BYTES + i * RECORD_BYTES;
            batch.put(at, varint(RECORD_BYTES - 1)).put(at + 3, varint(i));
            batch.put(at + 4, varint(-1)).put(at + 5, varint(Long.BYTES));
            batch.putLong(at + VALUE_POSITION, first + i);
        }
        BatchLayout.updateCrc(batch, 0, bytes);
        return batch;
    }

    /// Returns whether the batch is complete and has a valid magic byte and CRC.
    public static boolean isValid(ByteBuffer buffer, int at) {
        if (at + BYTES > buffer.limit()) {
            return false;
        }
        long size = BatchLayout.sizeBytes(buffer, at);
        return size >= BYTES
                && at + size <= buffer.limit()
                && BatchLayout.magic(buffer, at) == BatchLayout.MAGIC
                && BatchLayout.crc(buffer, at) == BatchLayout.computeCrc(buffer, at, (int) size);
    }

    /// Returns true for the empty batch that a leader sends instead of corrupt records of which no
    /// other replica has a copy.
    public static boolean isSubstitute(ByteBuffer buffer, int at) {
        return at + BatchLayout.HEADER_BYTES <= buffer.limit()
                && BatchLayout.sizeBytes(buffer, at) == BatchLayout.HEADER_BYTES
                && BatchLayout.crc(buffer, at)
                        == BatchLayout.computeCrc(buffer, at, BatchLayout.HEADER_BYTES);
    }

    public static int count(ByteBuffer buffer, int at) {
        return buffer.getInt(at + 57);
    }

    /// Returns the value of the record with the given index in the batch.
    public static long record(ByteBuffer buffer, int at, int index) {
        if (BatchLayout.isControl(buffer, at)) {
            boolean isCommit = TxnEndMarker.read(buffer, at).orElseThrow().isCommit();
            long producerId = BatchLayout.producerId(buffer, at);
            return SimRecords.marker(producerId, BatchLayout.producerEpoch(buffer, at), isCommit);
        }
        return buffer.getLong(
                at + BatchLayout.HEADER_BYTES + index * RECORD_BYTES + VALUE_POSITION);
    }
}
