package io.moldau.log.batch;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Decompresses payloads that use the record batch codecs but do not contain records.
public final class Decompressor {
    private Decompressor() {}

    /// @param bytesMax the maximum decompressed size, regardless of the compressed size
    /// @throws MalformedBatchException if the payload cannot be decompressed or exceeds the limit
    /// @throws CodecMissingException if the codec is unavailable in this process
    public static byte[] decompress(ByteBuffer compressed, CompressionType codec, int bytesMax) {
        var payload = compressed.slice();
        Codecs.require(codec.id);
        if (codec == CompressionType.SNAPPY) { // The codec allocates what a block declares.
            SnappyFrames.check(payload, (_, declared) -> checkSize(declared, bytesMax));
        }
        byte[] bytes = read(payload, codec, bytesMax);
        checkSize(bytes.length, bytesMax);
        return bytes;
    }

    private static void checkSize(int bytes, int bytesMax) {
        if (bytes > bytesMax) {
            throw new MalformedBatchException(
                    "decompressed size exceeds %s bytes".formatted(bytesMax));
        }
    }

    private static byte[] read(ByteBuffer payload, CompressionType codec, int bytesMax) {
        try (var input =
                Compression.of(codec)
                        .build()
                        .wrapForInput(payload, BatchLayout.MAGIC, BufferSupplier.NO_CACHING)) {
            return input.readNBytes(bytesMax + 1);
        } catch (IOException | RuntimeException e) {
            throw new MalformedBatchException("cannot be decompressed: " + e.getMessage());
        }
    }
}
