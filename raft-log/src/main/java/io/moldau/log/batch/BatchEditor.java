package io.moldau.log.batch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;

/// The changes that a broker makes to a validated batch before appending it.
public final class BatchEditor {
    private static final int COPY_BYTES = 16 * 1024;

    private BatchEditor() {}

    /// Sets the header's max timestamp and timestamp type: either to the log append time, or to the
    /// actual maximum of the records if the producer's header was wrong.
    public static void setTimestamp(ByteBuffer batch, long maxTimestampMs, boolean appendTime) {
        int at = batch.position();
        if (BatchLayout.maxTimestamp(batch, at) == maxTimestampMs
                && BatchLayout.hasAppendTime(batch, at) == appendTime) {
            return;
        }
        BatchLayout.putMaxTimestamp(batch, at, maxTimestampMs, appendTime);
        BatchLayout.updateCrc(batch, at, batch.remaining());
    }

    /// @param batch null if it would exceed the limit
    record Recompressed(@Nullable ByteBuffer batch, long sizeBytes) {}

    /// Returns a new buffer with the same records, compressed with another codec. The header is
    /// unchanged except for the codec, length and CRC.
    ///
    /// @param records the decompressed records, if they are available
    /// @param maxBytes output beyond this size is only counted
    /// @throws CodecMissingException if the codec is unavailable in this process
    static Recompressed recompressed(
            ByteBuffer batch, @Nullable ByteBuffer records, Compression codec, int maxBytes) {
        Codecs.require(codec.type().id);
        int at = batch.position();
        int expectedBytes =
                records != null && codec.type() == CompressionType.NONE
                        ? Math.min(maxBytes, BatchLayout.HEADER_BYTES + records.remaining())
                        : batch.remaining();
        var out = new ByteBufferOutputStream(Math.max(512, expectedBytes));
        out.write(batch.slice(at, BatchLayout.HEADER_BYTES));
        var reader = new RecordReader();
        if (records == null) {
            reader.open(batch, at, batch.remaining());
        } else {
            reader.open(records);
        }
        long size = compress(reader, codec, out, maxBytes) + out.position();
        if (size > maxBytes) {
            return new Recompressed(null, size);
        }
        var result = out.buffer();
        result.flip();
        BatchLayout.putCodec(result, 0, codec.type().id);
        BatchLayout.putSizeBytes(result, 0, result.remaining());
        BatchLayout.updateCrc(result, 0, result.remaining());
        return new Recompressed(result, size);
    }

    /// Closes the reader, and returns the number of bytes that were discarded from `out`.
    private static long compress(
            RecordReader reader, Compression codec, ByteBufferOutputStream out, int maxBytes) {
        long discardedBytes = 0;
        try (var sink = codec.wrapForOutput(out, BatchLayout.MAGIC)) {
            byte[] chunk = new byte[COPY_BYTES];
            for (int count = reader.readRaw(chunk); count > 0; count = reader.readRaw(chunk)) {
                sink.write(chunk, 0, count);
                if (out.position() > maxBytes) {
                    discardedBytes += out.position();
                    out.position(0);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Only the codec can fail; the output is in memory.
        } finally {
            reader.close();
        }
        return discardedBytes;
    }
}
