package io.moldau.log.batch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Iterates over the records of one compressed or uncompressed batch, without allocating per
/// record.
///
/// ```
/// length varint | attributes i8 | timestamp delta varlong | offset delta varint
/// key length varint, key | value length varint, value
/// header count varint, each: key length varint, key, value length varint, value
/// ```
///
/// Uncompressed records are read in place; compressed ones are streamed through a small heap
/// window. A reader is not thread-safe and is reused for consecutive batches: call [#open], [#next]
/// for each record, and [#close].
///
/// For records in an array, the reader also exposes the positions of their fields, so that they can
/// be copied.
public final class RecordReader {
    private static final Logger LOGGER = LoggerFactory.getLogger(RecordReader.class);

    private static final int WINDOW_BYTES = 16 * 1024;
    private static final int SMALLEST_RECORD_BYTES = 6;

    /// The fast path reads this many bytes ahead. A record that starts closer to the end takes the
    /// slow path.
    private static final int FAST_PATH_BYTES = 2 * Long.BYTES;

    private static final int SHORT_VARINT_MAX = (1 << 14) - 1;

    /// The zigzag encoding of -1, the length of a null key or value.
    private static final int NULL_LENGTH = 1;

    private static final CompressionType[] CODECS = CompressionType.values();

    private final BufferSupplier buffers;
    private @Nullable ByteBuffer uncompressed;
    private @Nullable InputStream compressed;
    private DecompressionLimits limits = DecompressionLimits.NONE;
    private byte[] window; // Allocated for the first compressed batch.
    private int position;
    private int limit;
    private long windowStart;

    private long timestampDelta;
    private int offsetDelta;
    private int recordAt;
    private int keyAt;
    private int keyLength;
    private boolean hasValue;

    public RecordReader() {
        this(BufferSupplier.create());
    }

    /// @param buffers provides the buffers of the codecs' streams
    RecordReader(BufferSupplier buffers) {
        this.buffers = buffers;
    }

    /// Opens the batch at index `at`. Its header must have been validated.
    ///
    /// @throws MalformedBatchException if the batch cannot be decompressed
    /// @throws CodecMissingException if the codec is unavailable in this process
    public void open(ByteBuffer buffer, int at, int sizeBytes) {
        reset(0, 0);
        var payload =
                buffer.slice(at + BatchLayout.HEADER_BYTES, sizeBytes - BatchLayout.HEADER_BYTES);
        int codec = BatchLayout.codec(buffer, at);
        if (codec == 0) {
            uncompressed = payload.order(ByteOrder.LITTLE_ENDIAN);
            limit = payload.limit();
            return;
        }
        Codecs.require(codec);
        if (codec == CompressionType.SNAPPY.id) {
            SnappyFrames.check(payload);
        }
        if (window == null) {
            window = new byte[WINDOW_BYTES];
        }
        try {
            compressed =
                    Compression.of(CODECS[codec])
                            .build()
                            .wrapForInput(payload, BatchLayout.MAGIC, buffers);
        } catch (RuntimeException e) {
            throw undecodable(e);
        }
    }

    /// Opens the uncompressed records in the array range from `from` to `to`, exclusive.
    public void open(byte[] records, int from, int to) {
        reset(from, to);
        uncompressed = ByteBuffer.wrap(records).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// Opens the uncompressed records between the buffer's position and limit.
    void open(ByteBuffer records) {
        reset(0, records.remaining());
        uncompressed = records.slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    private void reset(int from, int to) {
        close();
        position = from;
        limit = to;
        windowStart = 0;
    }

    /// Sets the limits that [#next] applies to compressed batches from now on.
    void setLimits(DecompressionLimits decompression) {
        limits = decompression;
    }

    /// Advances to the next record, whose fields the accessors then return.
    ///
    /// @throws MalformedBatchException if the record is malformed
    public void next() {
        if (uncompressed == null || !tryNextFast()) {
            nextSlow();
        }
    }

    /// Parses a typical record with two or three loads: uncompressed, without headers, and with no
    /// varint longer than two bytes. For any other record, returns false without changing any
    /// state.
    ///
    /// Varints are zigzag-encoded, so an odd value is negative. The only valid negative length is
    /// -1, for null.
    private boolean tryNextFast() {
        int at = position;
        int end = limit;
        if (end - at < FAST_PATH_BYTES) {
            return false;
        }
        long head = uncompressed.getLong(at);
        int length = shortVarint(head);
        int fieldsAt = at + sizeOf(head);
        int next = fieldsAt + (length >>> 1);
        head >>>= Byte.SIZE * (sizeOf(head) + 1); // Attributes: unused in every version so far.
        int time = shortVarint(head);
        int lengthAt = fieldsAt + 1 + sizeOf(head);
        head >>>= Byte.SIZE * sizeOf(head);
        int offset = shortVarint(head);
        lengthAt += sizeOf(head);
        long rest = uncompressed.getLong(lengthAt);
        int key = shortVarint(rest);
        int bytesAt = lengthAt + sizeOf(rest);
        int valueAt = bytesAt;
        if (key == NULL_LENGTH) {
            rest >>>= Byte.SIZE * sizeOf(rest);
        } else {
            valueAt += key >>> 1;
            if (valueAt > end - Long.BYTES) {
                return false;
            }
            rest = uncompressed.getLong(valueAt);
        }
        int value = shortVarint(rest);
        int headersAt = valueAt + sizeOf(rest) + (value == NULL_LENGTH ? 0 : value >>> 1);
        boolean hasNegativeLength =
                ((length | (key == NULL_LENGTH ? 0 : key) | (value == NULL_LENGTH ? 0 : value)) & 1)
                        != 0;
        if (hasNegativeLength
                || (length | time | offset | key | value) > SHORT_VARINT_MAX
                || headersAt + 1 != next
                || next > end
                || uncompressed.get(headersAt) != 0) {
            return false;
        }
        timestampDelta = decodeZigzag(time);
        offsetDelta = decodeZigzag(offset);
        recordAt = at;
        keyAt = bytesAt;
        keyLength = decodeZigzag(key);
        hasValue = value != NULL_LENGTH;
        position = next;
        return true;
    }

    /// Returns the varint that starts in the lowest byte, still zigzag-encoded. The result exceeds
    /// [#SHORT_VARINT_MAX] if the varint is longer than two bytes.
    private static int shortVarint(long bytes) {
        int low = (int) bytes;
        return (low & 0x80) == 0 ? low & 0x7f : (low & 0x7f) | (low & 0xff00) >>> 1;
    }

    private static int decodeZigzag(int zigzag) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private static int sizeOf(long bytes) {
        return (bytes & 0x80) == 0 ? 1 : 2;
    }

    private void nextSlow() {
        recordAt = (int) consumed();
        int length = readVarint();
        if (length < SMALLEST_RECORD_BYTES) {
            throw new MalformedBatchException("invalid record length " + length);
        }
        long end = consumed() + length;
        if (uncompressed == null) {
            limits.check(length, end);
        }
        readByte(); // Attributes: unused in every version so far.
        timestampDelta = readVarlong();
        offsetDelta = readVarint();
        keyLength = readVarint();
        keyAt = (int) consumed();
        skipWithin(keyLength, end);
        int valueLength = readVarint();
        hasValue = valueLength >= 0;
        skipWithin(valueLength, end);
        skipHeaders(end);
        if (consumed() != end) {
            throw new MalformedBatchException(
                    "record declares a length of %s but has %s bytes"
                            .formatted(length, consumed() - (end - length)));
        }
    }

    /// Returns true if no bytes remain.
    public boolean atEnd() {
        return position == limit && !refill();
    }

    /// Returns the record's timestamp relative to the batch's base timestamp.
    public long timestampDelta() {
        return timestampDelta;
    }

    public int offsetDelta() {
        return offsetDelta;
    }

    public boolean hasKey() {
        return keyLength >= 0;
    }

    /// Returns false for a tombstone.
    public boolean hasValue() {
        return hasValue;
    }

    /// Returns the key length, which is negative if the record has no key.
    public int keyLength() {
        return keyLength;
    }

    /// Returns the array index of the key. The following methods also return array indexes.
    public int keyAt() {
        return keyAt;
    }

    /// Returns the start of the record, including its length field.
    public int recordAt() {
        return recordAt;
    }

    public int recordEnd() {
        return (int) consumed();
    }

    /// Returns the start of the timestamp delta, which follows the length and the attributes byte.
    public int timestampAt() {
        return recordAt + varintBytesAt(recordAt) + 1;
    }

    public int timestampEnd() {
        return timestampAt() + varintBytesAt(timestampAt());
    }

    private int varintBytesAt(int at) {
        int last = at;
        while (uncompressed.get(last) < 0) {
            last++;
        }
        return last + 1 - at;
    }

    /// Releases the batch and returns the codec's buffers.
    public void close() {
        uncompressed = null;
        if (compressed == null) {
            return;
        }
        var stream = compressed;
        compressed = null;
        try {
            stream.close();
        } catch (IOException | RuntimeException e) { // Harmless, because reading has finished.
            LOGGER.atDebug().setCause(e).log("failed to close the decompression stream");
        }
    }

    private void skipHeaders(long end) {
        int count = readVarint();
        if (count < 0 || count > end - consumed()) {
            throw new MalformedBatchException("invalid record header count " + count);
        }
        for (int i = 0; i < count; i++) {
            int nameLength = readVarint();
            if (nameLength < 0) {
                throw new MalformedBatchException("record header has a null key");
            }
            skipWithin(nameLength, end);
            skipWithin(readVarint(), end);
        }
    }

    /// A length of -1 means null.
    private void skipWithin(int length, long end) {
        if (length < -1 || length > end - consumed()) {
            throw new MalformedBatchException("invalid record field length " + length);
        }
        if (length > 0) {
            skip(length);
        }
    }

    /// Reads the next bytes of a compressed batch.
    void readFully(byte[] target, int count) {
        for (int copied = 0; copied < count; ) {
            if (atEnd()) {
                throw truncatedRecord();
            }
            int length = Math.min(count - copied, limit - position);
            System.arraycopy(window, position, target, copied, length);
            position += length;
            copied += length;
        }
    }

    void skip(int count) {
        int remaining = count;
        while (remaining > limit - position) {
            remaining -= limit - position;
            position = limit;
            if (!refill()) {
                throw truncatedRecord();
            }
        }
        position += remaining;
    }

    private int readByte() {
        if (position == limit && !refill()) {
            throw truncatedRecord();
        }
        int at = position++;
        return uncompressed != null ? uncompressed.get(at) : window[at];
    }

    int readVarint() {
        int first = readByte();
        if (first >= 0) {
            return (first >>> 1) ^ -(first & 1);
        }
        int value = first & 0x7f;
        for (int shift = 7; shift < 35; shift += 7) {
            int next = readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new MalformedBatchException("varint is longer than five bytes");
    }

    private long readVarlong() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            int next = readByte();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new MalformedBatchException("varlong is longer than ten bytes");
    }

    private long consumed() {
        return windowStart + position;
    }

    private boolean refill() {
        if (uncompressed != null) {
            return false;
        }
        windowStart += limit;
        position = 0;
        limit = readCompressed();
        return limit > 0;
    }

    private int readCompressed() {
        try {
            return Math.max(0, compressed.read(window, 0, WINDOW_BYTES));
        } catch (IOException | RuntimeException e) {
            throw undecodable(e);
        }
    }

    /// Reads the uncompressed record bytes without parsing them, for recompression. Returns the
    /// number of bytes read, or -1 at the end.
    int readRaw(byte[] target) {
        return readRaw(target, 0);
    }

    /// Like [#readRaw(byte[])], but writes to `target` starting at index `from`.
    int readRaw(byte[] target, int from) {
        if (atEnd()) {
            return -1;
        }
        int count = Math.min(target.length - from, limit - position);
        if (uncompressed != null) {
            uncompressed.get(position, target, from, count);
        } else {
            System.arraycopy(window, position, target, from, count);
        }
        position += count;
        return count;
    }

    private static MalformedBatchException truncatedRecord() {
        return new MalformedBatchException("batch ends inside a record");
    }

    private static MalformedBatchException undecodable(Exception e) {
        return new MalformedBatchException("batch cannot be decompressed: " + e.getMessage());
    }
}
