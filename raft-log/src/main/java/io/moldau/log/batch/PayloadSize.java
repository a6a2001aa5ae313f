package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.record.internal.CompressionType;

/// What the headers of a compressed payload say about its size, read without decompressing it. The
/// payload may be malformed; the sizes then cover the part before the error.
///
/// @param expectedBytes the likely size after decompression, which a client can misstate
/// @param bytesMax an upper bound of that size
/// @param windowBytes the memory that the codec's stream uses for this payload, apart from its
///   fixed buffers
record PayloadSize(long expectedBytes, long bytesMax, long windowBytes) {
    private static final int DEFLATE_RATIO_MAX = 1032;
    private static final int GZIP_BYTES_MIN = 18;

    private static final int ZSTD_MAGIC = 0xFD2FB528;
    private static final int ZSTD_FIRST_LEGACY_MAGIC = 0xFD2FB522;
    private static final int ZSTD_SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int ZSTD_BLOCK_BYTES = 128 * 1024;

    /// A compressed block does not declare its size, and need not be full.
    private static final int ZSTD_USUAL_RATIO = 8;

    /// The library rejects a frame with a larger window.
    private static final long ZSTD_WINDOW_BYTES_MAX = (1L << 27) + 1;

    static PayloadSize of(ByteBuffer batch) {
        var payload = BatchLayout.payload(batch);
        int length = payload.limit();
        return switch (CompressionType.forId(BatchLayout.codec(batch, batch.position()))) {
            case NONE -> new PayloadSize(length, length, 0);
            case GZIP -> ofGzip(payload.order(ByteOrder.LITTLE_ENDIAN));
            case SNAPPY -> ofSnappy(payload);
            case LZ4 -> ofLz4(payload.order(ByteOrder.LITTLE_ENDIAN));
            case ZSTD -> new ZstdFrames(payload.order(ByteOrder.LITTLE_ENDIAN)).size();
        };
    }

    /// The payload ends with the size of its last member (RFC 1952).
    private static PayloadSize ofGzip(ByteBuffer payload) {
        int length = payload.limit();
        long max = (long) length * DEFLATE_RATIO_MAX;
        long declared =
                length < GZIP_BYTES_MIN
                        ? 0
                        : Integer.toUnsignedLong(payload.getInt(length - Integer.BYTES));
        return new PayloadSize(Math.min(declared, max), max, 0);
    }

    /// The stream holds a block and its compressed bytes, whose array it grows by doubling.
    private static PayloadSize ofSnappy(ByteBuffer payload) {
        var blocks =
                new SnappyFrames.BlockVisitor() {
                    long total;
                    long window;

                    @Override
                    public void visit(int length, int decompressedLength) {
                        total += decompressedLength;
                        window = Math.max(window, decompressedLength + 3L * length);
                    }
                };
        try {
            SnappyFrames.check(payload, blocks);
        } catch (MalformedBatchException _) {
            return new PayloadSize(0, 0, 0); // The stream is not opened.
        }
        return new PayloadSize(blocks.total, blocks.total, blocks.window);
    }

    /// All blocks but the last are usually full.
    private static PayloadSize ofLz4(ByteBuffer payload) {
        if (payload.limit() < Lz4Frame.HEADER_BYTES_MIN) {
            return new PayloadSize(0, 0, 0);
        }
        int blockBytes = Lz4Frame.blockBytes(payload);
        long max = 0;
        long expected = 0;
        for (long at = Lz4Frame.firstBlockAt(payload); at <= payload.limit() - Integer.BYTES; ) {
            int length = payload.getInt((int) at) & Integer.MAX_VALUE;
            if (length == 0) {
                break;
            }
            expected = max + Math.min(length, blockBytes);
            max += blockBytes;
            at += (long) Integer.BYTES + length + Lz4Frame.blockChecksumBytes(payload);
        }
        return new PayloadSize(expected, max, blockBytes);
    }

    /// Reads the frame and block headers of RFC 8878. The library allocates the window that a frame
    /// declares, but only the part that it fills becomes resident.
    private static final class ZstdFrames {
        private final ByteBuffer payload;
        private long at;
        private long expected;
        private long max;
        private long window;

        ZstdFrames(ByteBuffer payload) {
            this.payload = payload;
        }

        PayloadSize size() {
            while (at < payload.limit()) {
                int magic = (int) read(Integer.BYTES);
                if (magic == ZSTD_MAGIC) {
                    readFrame();
                } else if ((magic & ~0xf) == ZSTD_SKIPPABLE_MAGIC) {
                    long length = read(Integer.BYTES);
                    at += length;
                } else if (magic >= ZSTD_FIRST_LEGACY_MAGIC && magic < ZSTD_MAGIC) {
                    return new PayloadSize(expected, Integer.MAX_VALUE, ZSTD_WINDOW_BYTES_MAX);
                } else {
                    break;
                }
            }
            return new PayloadSize(expected, max, window);
        }

        private void readFrame() {
            int flags = (int) read(1);
            boolean isSingleSegment = (flags & 0x20) != 0;
            long declared = isSingleSegment ? 0 : windowOf((int) read(1));
            at += (1 << (flags & 3)) >> 1; // The dictionary id.
            int sizeBytes = flags >>> 6 == 0 && !isSingleSegment ? 0 : 1 << (flags >>> 6);
            long contentBytes = read(sizeBytes) + (sizeBytes == 2 ? 256 : 0);
            if (isSingleSegment) {
                declared = contentBytes;
            }
            long frameMax = readBlocks();
            at += (flags & 4) == 0 ? 0 : Integer.BYTES; // The checksum.
            max += frameMax;
            if (declared <= ZSTD_WINDOW_BYTES_MAX) {
                window = Math.max(window, Math.min(declared, frameMax));
            }
        }

        private static long windowOf(int descriptor) {
            long base = 1L << (10 + (descriptor >>> 3));
            return base + base / 8 * (descriptor & 7);
        }

        /// Returns the most bytes that the frame's blocks can yield.
        private long readBlocks() {
            long frameMax = 0;
            for (boolean isLast = false; !isLast && at < payload.limit(); ) {
                int header = (int) read(3);
                isLast = (header & 1) != 0;
                int type = header >>> 1 & 3; // Raw, one repeated byte, or compressed.
                int length = header >>> 3;
                int blockMax = type < 2 ? length : ZSTD_BLOCK_BYTES;
                expected += Math.min(blockMax, type < 2 ? length : length * ZSTD_USUAL_RATIO);
                frameMax += blockMax;
                at += type == 1 ? 1 : length;
            }
            return frameMax;
        }

        /// Reads a little-endian number. Bytes after the end are 0.
        private long read(int bytes) {
            long value = 0;
            for (int i = 0; i < bytes; i++, at++) {
                value |= at < payload.limit() ? (payload.get((int) at) & 0xffL) << (8 * i) : 0;
            }
            return value;
        }
    }
}
