package io.moldau.log.batch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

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

    /// Returns a new buffer with the same records, compressed with another codec. The header is
    /// unchanged except for the codec, length and CRC.
    ///
    /// @throws CodecMissingException if the codec is unavailable in this process
    public static ByteBuffer recompressed(ByteBuffer batch, Compression codec) {
        Codecs.require(codec.type().id);
        int at = batch.position();
        var out = new ByteBufferOutputStream(Math.max(512, batch.remaining()));
        out.write(batch.slice(at, BatchLayout.HEADER_BYTES));
        var reader = new RecordReader();
        reader.open(batch, at, batch.remaining());
        try (var sink = codec.wrapForOutput(out, BatchLayout.MAGIC)) {
            byte[] chunk = new byte[COPY_BYTES];
            for (int count = reader.readRaw(chunk); count > 0; count = reader.readRaw(chunk)) {
                sink.write(chunk, 0, count);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Only the codec can fail; the output is in memory.
        } finally {
            reader.close();
        }
        var result = out.buffer();
        result.flip();
        BatchLayout.putCodec(result, 0, codec.type().id);
        BatchLayout.putSizeBytes(result, 0, result.remaining());
        BatchLayout.updateCrc(result, 0, result.remaining());
        return result;
    }
}
