package io.moldau.log.batch;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/// The LZ4 frame format, in a little-endian buffer.
///
/// ```
/// magic i32 | flags i8 | block size i8 | [content size i64] | header checksum i8
/// blocks: length i32 (negative if not compressed), bytes, [checksum i32] | 0 i32 | [checksum i32]
/// ```
final class Lz4Frame {
    static final int HEADER_BYTES_MIN = 7;

    private static final int MAGIC = 0x184D2204;
    private static final int FLAGS_AT = 4;
    private static final int BLOCK_SIZE_AT = 5;
    private static final int CONTENT_CHECKSUM = 0x04;
    private static final int CONTENT_SIZE = 0x08;
    private static final int BLOCK_CHECKSUM = 0x10;
    private static final int OPTIONS = CONTENT_CHECKSUM | CONTENT_SIZE | BLOCK_CHECKSUM;

    /// Version 1 with independent blocks, which is all that Kafka reads.
    private static final int REQUIRED_FLAGS = 0x60;

    private static final LZ4SafeDecompressor BLOCKS =
            LZ4Factory.fastestInstance().safeDecompressor();
    private static final XXHash32 HASH = XXHashFactory.fastestInstance().hash32();

    private Lz4Frame() {}

    /// Returns the largest size of a decompressed block.
    static int blockBytes(ByteBuffer frame) {
        return 1 << (8 + 2 * (frame.get(BLOCK_SIZE_AT) >>> 4 & 7));
    }

    static int firstBlockAt(ByteBuffer frame) {
        return HEADER_BYTES_MIN + (has(frame, CONTENT_SIZE) ? Long.BYTES : 0);
    }

    static int blockChecksumBytes(ByteBuffer frame) {
        return has(frame, BLOCK_CHECKSUM) ? Integer.BYTES : 0;
    }

    private static boolean has(ByteBuffer frame, int flag) {
        return (frame.get(FLAGS_AT) & flag) != 0;
    }

    /// Decompresses a buffer that holds exactly one frame. Returns false, or throws an unchecked
    /// exception, if it is malformed or does not fit. Like Kafka, ignores the content's checksum.
    static boolean decode(ByteBuffer frame, ByteBuffer out) {
        if (!hasValidHeader(frame)) {
            return false;
        }
        frame.position(firstBlockAt(frame));
        for (int header = frame.getInt(); header != 0; header = frame.getInt()) {
            int length = header & Integer.MAX_VALUE;
            int at = frame.position();
            int room = Math.min(out.remaining(), blockBytes(frame));
            if (length > Math.min(frame.remaining(), header < 0 ? room : blockBytes(frame))) {
                return false;
            }
            int count = length;
            if (header < 0) {
                out.put(out.position(), frame, at, length);
            } else {
                count = BLOCKS.decompress(frame, at, length, out, out.position(), room);
            }
            out.position(out.position() + count);
            frame.position(at + length);
            if (count == 0
                    || (has(frame, BLOCK_CHECKSUM)
                            && frame.getInt() != HASH.hash(frame, at, length, 0))) {
                return false;
            }
        }
        return frame.remaining() == (has(frame, CONTENT_CHECKSUM) ? Integer.BYTES : 0);
    }

    private static boolean hasValidHeader(ByteBuffer frame) {
        int checksumAt = firstBlockAt(frame) - 1;
        return frame.getInt(0) == MAGIC
                && (frame.get(FLAGS_AT) & ~OPTIONS) == REQUIRED_FLAGS
                && (frame.get(BLOCK_SIZE_AT) & ~0x30) == 0x40 // 64 KB to 4 MB.
                && frame.get(checksumAt)
                        == (byte) (HASH.hash(frame, FLAGS_AT, checksumAt - FLAGS_AT, 0) >> 8);
    }
}
