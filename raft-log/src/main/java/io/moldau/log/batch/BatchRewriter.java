package io.moldau.log.batch;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/// Rewrites a batch with a subset of its records, which may be empty.
///
/// Preserves the base offset, last offset, leader epoch, producer, sequence and flags, and the
/// codec unless the batch becomes empty. Records are copied unchanged unless the base timestamp
/// changes. Not thread-safe.
public final class BatchRewriter {
    private static final int INITIAL_BYTES = 64 * 1024;
    private static final int VARLONG_BYTES_MAX = 10;
    private static final CompressionType[] CODECS = CompressionType.values();

    /// The retained records, after space for a header.
    private byte[] records = new byte[INITIAL_BYTES];

    private final ByteBufferOutputStream compressed = new ByteBufferOutputStream(INITIAL_BYTES);
    private int length;
    private int count;
    private long shiftMs;
    private long maxDelta;

    /// Returns the batch at index `at` with only some records. The result is valid until the next
    /// call.
    ///
    /// @param payload has been read for this batch
    /// @param retained by the index of the record within the batch
    /// @param horizonMs the delete horizon to set; negative to set none
    public ByteBuffer rewrite(
            ByteBuffer original, int at, BatchPayload payload, BitSet retained, long horizonMs) {
        length = BatchLayout.HEADER_BYTES;
        count = retained.cardinality();
        shiftMs = horizonMs < 0 ? 0 : BatchLayout.baseTimestamp(original, at) - horizonMs;
        maxDelta = Long.MIN_VALUE;
        if (count == 0) {
            return empty(original, at);
        }
        var batch = withRecords(original, at, payload, retained);
        if (horizonMs >= 0) {
            BatchLayout.putDeleteHorizon(batch, 0, horizonMs);
        }
        BatchLayout.updateCrc(batch, 0, batch.remaining());
        return batch;
    }

    private void collect(BatchPayload payload, BitSet retained) {
        payload.rewind();
        for (int i = 0; payload.next(); i++) {
            if (retained.get(i)) {
                add(payload.bytes(), payload.records());
            }
        }
    }

    private void writeStreamed(ByteBuffer batch, BitSet retained, OutputStream sink)
            throws IOException {
        var buffered = new BufferedOutputStream(sink, INITIAL_BYTES);
        try (var stream = new RecordStream(batch)) {
            for (int i = 0; i < retained.length() && stream.next(); i++) {
                if (retained.get(i)) {
                    maxDelta = Math.max(maxDelta, stream.timestampDelta());
                    stream.copyTo(buffered, shiftMs);
                }
            }
        }
        buffered.flush();
    }

    /// Retains the current record of `reader`, which reads from `bytes`.
    private void add(byte[] bytes, RecordReader reader) {
        maxDelta = Math.max(maxDelta, reader.timestampDelta());
        if (shiftMs == 0) {
            int size = reader.recordEnd() - reader.recordAt();
            ensureCapacity(size);
            System.arraycopy(bytes, reader.recordAt(), records, length, size);
            length += size;
            return;
        }
        int rest = reader.recordEnd() - reader.timestampEnd();
        long delta = reader.timestampDelta() + shiftMs;
        ensureCapacity(rest + 3 * VARLONG_BYTES_MAX);
        putVarlong(1 + varlongBytes(delta) + rest);
        records[length++] = bytes[reader.timestampAt() - 1];
        putVarlong(delta);
        System.arraycopy(bytes, reader.timestampEnd(), records, length, rest);
        length += rest;
    }

    private void ensureCapacity(int more) {
        if (more > records.length - length) {
            int size = Math.max(Math.addExact(length, more), records.length + records.length / 2);
            records = Arrays.copyOf(records, size);
        }
    }

    private static int varlongBytes(long value) {
        long zigzag = (value << 1) ^ (value >> 63);
        return (63 - Long.numberOfLeadingZeros(zigzag | 1)) / 7 + 1;
    }

    private void putVarlong(long value) {
        long zigzag = (value << 1) ^ (value >> 63);
        while ((zigzag & ~0x7fL) != 0) {
            records[length++] = (byte) ((zigzag & 0x7f) | 0x80);
            zigzag >>>= 7;
        }
        records[length++] = (byte) zigzag;
    }

    private ByteBuffer uncompressed(
            ByteBuffer original, int at, BatchPayload payload, BitSet retained) {
        collect(payload, retained);
        original.get(at, records, 0, BatchLayout.HEADER_BYTES);
        return ByteBuffer.wrap(records, 0, length);
    }

    private ByteBuffer recompressed(
            ByteBuffer original, int at, BatchPayload payload, BitSet retained) {
        compressed.position(0);
        compressed.write(original.slice(at, BatchLayout.HEADER_BYTES));
        var codec = Compression.of(CODECS[BatchLayout.codec(original, at)]).build();
        try (var sink = codec.wrapForOutput(compressed, BatchLayout.MAGIC)) {
            if (payload.isWhole()) {
                collect(payload, retained);
                sink.write(records, BatchLayout.HEADER_BYTES, length - BatchLayout.HEADER_BYTES);
            } else {
                writeStreamed(
                        original.slice(at, (int) BatchLayout.sizeBytes(original, at)),
                        retained,
                        sink);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Only the codec can fail; the output is in memory.
        }
        return compressed.buffer().duplicate().flip();
    }

    private ByteBuffer withRecords(
            ByteBuffer original, int at, BatchPayload payload, BitSet retained) {
        var batch =
                BatchLayout.codec(original, at) == 0
                        ? uncompressed(original, at, payload, retained)
                        : recompressed(original, at, payload, retained);
        BatchLayout.putSizeBytes(batch, 0, batch.remaining());
        BatchLayout.putRecordCount(batch, 0, count);
        if (!BatchLayout.hasAppendTime(batch, 0)) {
            long base = BatchLayout.baseTimestamp(original, at);
            BatchLayout.putMaxTimestamp(batch, 0, base + maxDelta);
        }
        return batch;
    }

    /// Returns only the header, which preserves the last sequence and the last offset.
    public static ByteBuffer empty(ByteBuffer original, int at) {
        var batch = ByteBuffer.allocate(BatchLayout.HEADER_BYTES);
        batch.put(0, original, at, BatchLayout.HEADER_BYTES);
        BatchLayout.putCodec(batch, 0, 0);
        BatchLayout.putSizeBytes(batch, 0, BatchLayout.HEADER_BYTES);
        BatchLayout.putRecordCount(batch, 0, 0);
        BatchLayout.updateCrc(batch, 0, batch.remaining());
        return batch;
    }
}
