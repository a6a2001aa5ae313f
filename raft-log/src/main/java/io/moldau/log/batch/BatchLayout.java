package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Reads and writes the fields of a v2 record batch in place.
///
/// ```
///  0 base offset          i64 | assigned by the broker, not covered by the CRC
///  8 length               i32 | of everything after this field
/// 12 leader epoch         i32 | assigned by the broker, not covered by the CRC
/// 16 magic                i8  | 2
/// 17 CRC-32C              u32 | of everything after this field
/// 21 attributes           i16 | 0-2 codec, 3 append time, 4 transactional, 5 control, 6 horizon
/// 23 last offset delta    i32
/// 27 base timestamp       i64 | the delete horizon if bit 6 is set
/// 35 max timestamp        i64
/// 43 producer id          i64 | -1 if not idempotent
/// 51 producer epoch       i16
/// 53 base sequence        i32
/// 57 record count         i32
/// 61 records                  | compressed as one block, or uncompressed
/// ```
///
/// Every method takes the buffer and the index at which the batch starts, and changes neither its
/// position nor its limit. Fields are big-endian, the default order of a buffer.
public final class BatchLayout {
    /// The size of the base offset and length fields, which the length does not include.
    public static final int PREFIX_BYTES = 12;

    /// The size of a batch without records.
    public static final int HEADER_BYTES = 61;

    public static final byte MAGIC = 2;

    /// The producer id of a batch that is not idempotent.
    public static final long NO_PRODUCER_ID = -1;

    /// The timestamp of a record that has none.
    public static final long NO_TIMESTAMP = -1;

    static final int CODEC_MASK = 0x07;
    static final int APPEND_TIME_FLAG = 0x08;
    static final int TRANSACTIONAL_FLAG = 0x10;
    static final int CONTROL_FLAG = 0x20;
    static final int DELETE_HORIZON_FLAG = 0x40;

    private static final int LENGTH_AT = 8;
    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int BASE_SEQUENCE_AT = 53;
    private static final int RECORD_COUNT_AT = 57;

    private BatchLayout() {}

    public static long baseOffset(ByteBuffer buffer, int at) {
        return buffer.getLong(at);
    }

    /// Returns the total size of the batch according to its length field. May be negative or too
    /// small if that field is corrupt.
    public static long sizeBytes(ByteBuffer buffer, int at) {
        return (long) buffer.getInt(at + LENGTH_AT) + PREFIX_BYTES;
    }

    public static int leaderEpoch(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LEADER_EPOCH_AT);
    }

    public static byte magic(ByteBuffer buffer, int at) {
        return buffer.get(at + MAGIC_AT);
    }

    public static int crc(ByteBuffer buffer, int at) {
        return buffer.getInt(at + CRC_AT);
    }

    public static int attributes(ByteBuffer buffer, int at) {
        return buffer.getShort(at + ATTRIBUTES_AT);
    }

    public static int codec(ByteBuffer buffer, int at) {
        return attributes(buffer, at) & CODEC_MASK;
    }

    public static boolean hasAppendTime(ByteBuffer buffer, int at) {
        return (attributes(buffer, at) & APPEND_TIME_FLAG) != 0;
    }

    public static boolean isTransactional(ByteBuffer buffer, int at) {
        return (attributes(buffer, at) & TRANSACTIONAL_FLAG) != 0;
    }

    public static boolean isControl(ByteBuffer buffer, int at) {
        return (attributes(buffer, at) & CONTROL_FLAG) != 0;
    }

    /// Returns true if the base timestamp is the delete horizon, after which the batch's tombstones
    /// and transaction markers may be removed (KIP-534).
    public static boolean hasDeleteHorizon(ByteBuffer buffer, int at) {
        return (attributes(buffer, at) & DELETE_HORIZON_FLAG) != 0;
    }

    public static int lastOffsetDelta(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LAST_OFFSET_DELTA_AT);
    }

    public static long lastOffset(ByteBuffer buffer, int at) {
        return baseOffset(buffer, at) + lastOffsetDelta(buffer, at);
    }

    public static long baseTimestamp(ByteBuffer buffer, int at) {
        return buffer.getLong(at + BASE_TIMESTAMP_AT);
    }

    public static long maxTimestamp(ByteBuffer buffer, int at) {
        return buffer.getLong(at + MAX_TIMESTAMP_AT);
    }

    public static long producerId(ByteBuffer buffer, int at) {
        return buffer.getLong(at + PRODUCER_ID_AT);
    }

    public static short producerEpoch(ByteBuffer buffer, int at) {
        return buffer.getShort(at + PRODUCER_EPOCH_AT);
    }

    public static int baseSequence(ByteBuffer buffer, int at) {
        return buffer.getInt(at + BASE_SEQUENCE_AT);
    }

    public static int recordCount(ByteBuffer buffer, int at) {
        return buffer.getInt(at + RECORD_COUNT_AT);
    }

    /// Sets the base offset and leader epoch. The CRC does not cover these fields.
    public static void putOffsetAndEpoch(
            ByteBuffer buffer, int at, long baseOffset, int leaderEpoch) {
        buffer.putLong(at, baseOffset);
        buffer.putInt(at + LEADER_EPOCH_AT, leaderEpoch);
    }

    /// Makes the batch a non-transactional one of another producer. The CRC is stale until
    /// [#updateCrc].
    public static void putProducer(
            ByteBuffer buffer, int at, long producerId, short epoch, int baseSequence) {
        buffer.putShort(at + ATTRIBUTES_AT, (short) (attributes(buffer, at) & ~TRANSACTIONAL_FLAG));
        buffer.putLong(at + PRODUCER_ID_AT, producerId);
        buffer.putShort(at + PRODUCER_EPOCH_AT, epoch).putInt(at + BASE_SEQUENCE_AT, baseSequence);
    }

    /// Returns an empty batch that covers the given offsets, like those that compaction leaves.
    public static ByteBuffer withoutRecords(long baseOffset, long lastOffset, int leaderEpoch) {
        var batch = ByteBuffer.allocate(HEADER_BYTES);
        putSizeBytes(batch, 0, HEADER_BYTES);
        batch.put(MAGIC_AT, MAGIC);
        batch.putInt(LAST_OFFSET_DELTA_AT, (int) (lastOffset - baseOffset));
        batch.putLong(BASE_TIMESTAMP_AT, NO_TIMESTAMP).putLong(MAX_TIMESTAMP_AT, NO_TIMESTAMP);
        batch.putLong(PRODUCER_ID_AT, NO_PRODUCER_ID);
        batch.putShort(PRODUCER_EPOCH_AT, (short) -1).putInt(BASE_SEQUENCE_AT, -1);
        putOffsetAndEpoch(batch, 0, baseOffset, leaderEpoch);
        updateCrc(batch, 0, HEADER_BYTES);
        return batch;
    }

    /// Sets the max timestamp and timestamp type. The CRC is stale until [#updateCrc].
    static void putMaxTimestamp(ByteBuffer buffer, int at, long timestampMs, boolean appendTime) {
        int attributes = attributes(buffer, at) & ~APPEND_TIME_FLAG;
        int flagged = appendTime ? attributes | APPEND_TIME_FLAG : attributes;
        buffer.putShort(at + ATTRIBUTES_AT, (short) flagged);
        buffer.putLong(at + MAX_TIMESTAMP_AT, timestampMs);
    }

    /// Sets the delete horizon and its attribute flag.
    static void putDeleteHorizon(ByteBuffer buffer, int at, long horizonMs) {
        buffer.putShort(at + ATTRIBUTES_AT, (short) (attributes(buffer, at) | DELETE_HORIZON_FLAG));
        buffer.putLong(at + BASE_TIMESTAMP_AT, horizonMs);
    }

    static void putMaxTimestamp(ByteBuffer buffer, int at, long timestampMs) {
        buffer.putLong(at + MAX_TIMESTAMP_AT, timestampMs);
    }

    static void putRecordCount(ByteBuffer buffer, int at, int count) {
        buffer.putInt(at + RECORD_COUNT_AT, count);
    }

    static void putCodec(ByteBuffer buffer, int at, int codec) {
        int attributes = attributes(buffer, at) & ~CODEC_MASK;
        buffer.putShort(at + ATTRIBUTES_AT, (short) (attributes | codec));
    }

    static void putSizeBytes(ByteBuffer buffer, int at, int sizeBytes) {
        buffer.putInt(at + LENGTH_AT, sizeBytes - PREFIX_BYTES);
    }

    /// Recomputes and writes the CRC.
    public static void updateCrc(ByteBuffer buffer, int at, int sizeBytes) {
        buffer.putInt(at + CRC_AT, computeCrc(buffer, at, sizeBytes));
    }

    /// Computes the CRC of the batch's current content.
    public static int computeCrc(ByteBuffer buffer, int at, int sizeBytes) {
        var crc = new CRC32C();
        crc.update(buffer.slice(at + ATTRIBUTES_AT, sizeBytes - ATTRIBUTES_AT));
        return (int) crc.getValue();
    }

    /// Returns the bytes after the header of the batch between the buffer's position and limit.
    static ByteBuffer payload(ByteBuffer batch) {
        return batch.slice(batch.position() + HEADER_BYTES, batch.remaining() - HEADER_BYTES);
    }
}
