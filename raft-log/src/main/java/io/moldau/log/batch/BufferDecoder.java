package io.moldau.log.batch;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/// Decompresses a batch from the request's buffer into one reused buffer of a fixed size, with
/// reused contexts. Its time and memory are therefore bounded, whatever the batch declares.
///
/// It accepts only payloads that the streams of `kafka-clients` also accept, and only in the forms
/// that clients usually write. The caller reads all others with those streams. Not thread-safe.
public final class BufferDecoder {
    private static final Cleaner CLEANER = Cleaner.create();

    private static final int CONTEXT_BYTES = 256 * 1024;

    /// The magic number, the deflate method and no optional fields, in little-endian order.
    private static final int GZIP_MAGIC = 0x00088b1f;

    private static final int GZIP_HEADER_BYTES = 10;
    private static final int GZIP_TRAILER_BYTES = 8;

    /// The output per call, as in Kafka's stream. With room for a whole frame, the library would
    /// skip checks that a consumer's stream makes.
    private static final int ZSTD_STEP_BYTES = 16 * 1024;

    private final ByteBuffer buffer;
    private final CRC32 crc = new CRC32();
    private @Nullable Inflater inflater;
    private @Nullable ZstdDecompressCtx zstd;

    public BufferDecoder(int capacityBytes) {
        buffer = ByteBuffer.allocateDirect(capacityBytes);
    }

    /// Returns the most memory that a decoder holds: its buffer, as much of a zstd window, and the
    /// contexts.
    public static long memoryBytes(int capacityBytes) {
        return 2L * capacityBytes + CONTEXT_BYTES;
    }

    /// Returns the records of a compressed batch with a valid header, or null if this decoder
    /// cannot provide them. They are valid until the next call.
    @Nullable ByteBuffer decode(ByteBuffer batch) {
        int codec = BatchLayout.codec(batch, batch.position());
        var in = BatchLayout.payload(batch);
        if (codec == 0 || (!in.isDirect() && in.limit() > buffer.capacity() / 2)) {
            return null;
        }
        var out = buffer.clear();
        if (!in.isDirect()) { // The native codecs need both buffers outside the heap.
            int at = buffer.capacity() - in.limit();
            in = buffer.slice(at, in.limit()).put(in).flip();
            out.limit(at);
        }
        try {
            Codecs.require(codec);
            return decode(CompressionType.forId(codec), in, out) ? out.flip() : null;
        } catch (IOException | DataFormatException | RuntimeException _) {
            return null; // The stream reports the error.
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private boolean decode(CompressionType type, ByteBuffer in, ByteBuffer out)
            throws IOException, DataFormatException {
        return switch (type) {
            case NONE -> false;
            case GZIP -> decodeGzip(in.order(ByteOrder.LITTLE_ENDIAN), out);
            case SNAPPY -> SnappyFrames.decode(in, out);
            case LZ4 -> Lz4Frame.decode(in.order(ByteOrder.LITTLE_ENDIAN), out);
            case ZSTD -> decodeZstd(in, out);
        };
    }

    private boolean decodeGzip(ByteBuffer in, ByteBuffer out) throws DataFormatException {
        if (in.getInt(0) != GZIP_MAGIC) {
            return false;
        }
        if (inflater == null) {
            inflater = new Inflater(true);
        }
        try {
            inflater.setInput(in.position(GZIP_HEADER_BYTES));
            inflater.inflate(out);
            if (!inflater.finished() || in.remaining() != GZIP_TRAILER_BYTES) {
                return false;
            }
        } finally {
            inflater.reset(); // Also drops the reference to the request.
        }
        crc.reset();
        crc.update(out.slice(0, out.position()));
        return in.getInt() == (int) crc.getValue() && in.getInt() == out.position();
    }

    private boolean decodeZstd(ByteBuffer in, ByteBuffer out) {
        if (zstd == null) {
            zstd = new ZstdDecompressCtx();
            CLEANER.register(this, zstd::close);
        }
        zstd.reset();
        int end = out.limit();
        while (true) {
            int before = out.position();
            out.limit(Math.min(end, before + ZSTD_STEP_BYTES));
            if (zstd.decompressDirectByteBufferStream(out, in)) {
                return !in.hasRemaining();
            }
            if (out.position() == before) {
                return false;
            }
        }
    }
}
