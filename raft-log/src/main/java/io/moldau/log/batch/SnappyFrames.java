package io.moldau.log.batch;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xerial.snappy.Snappy;

/// Validates the snappy framing that Kafka clients use, before the codec reads it, and decodes it.
///
/// The codec allocates the length that a frame declares before it reads the frame, so a hundred
/// crafted bytes could make it allocate half a gigabyte. Clients write blocks of 32 KB. This check
/// allows much larger blocks, but no frame may extend beyond the payload.
///
/// ```
/// 0x82 'SNAPPY' 0 | version i32 | compatible version i32 | frames: length i32, block
/// ```
final class SnappyFrames {
    private static final long MAGIC = 0x82534e4150505900L;
    private static final long VERSIONS = 0x0000000100000001L;
    private static final int PREAMBLE_BYTES = 16;
    private static final int BLOCK_BYTES_MAX = 64 << 20;

    private SnappyFrames() {}

    interface BlockVisitor {
        void visit(int length, int decompressedLength);
    }

    /// @throws MalformedBatchException if a frame or block declares an invalid length
    static void check(ByteBuffer payload) {
        check(payload, (_, _) -> {});
    }

    /// Like [#check(ByteBuffer)], and passes each block to `visitor`.
    static void check(ByteBuffer payload, BlockVisitor visitor) {
        if (isSingleBlock(payload)) {
            visitor.visit(payload.remaining(), checkBlock(payload, 0, payload.remaining()));
            return;
        }
        int at = PREAMBLE_BYTES;
        while (payload.limit() - at >= Integer.BYTES) {
            int length = payload.getInt(at);
            at += Integer.BYTES;
            if (length == (int) (MAGIC >>> 32)) { // Concatenated streams.
                at += PREAMBLE_BYTES - Integer.BYTES;
                continue;
            }
            if (length < 0 || length > payload.limit() - at) {
                throw new MalformedBatchException("invalid snappy frame length " + length);
            }
            visitor.visit(length, checkBlock(payload, at, length));
            at += length;
        }
    }

    private static boolean isSingleBlock(ByteBuffer payload) {
        return payload.remaining() < PREAMBLE_BYTES || payload.getLong(0) != MAGIC;
    }

    /// Decompresses one stream or one block between direct buffers. Returns false, or throws, if it
    /// is malformed or does not fit.
    static boolean decode(ByteBuffer payload, ByteBuffer out) throws IOException {
        if (isSingleBlock(payload)) {
            return decodeBlock(payload, out);
        }
        boolean isValid = payload.getLong(Long.BYTES) == VERSIONS;
        for (int at = PREAMBLE_BYTES; isValid && at < payload.limit(); ) {
            int length = payload.getInt(at);
            isValid = decodeBlock(payload.slice(at + Integer.BYTES, length), out);
            at += Integer.BYTES + length;
        }
        return isValid;
    }

    /// The library writes as many bytes as the block declares, without regard to the buffer's size.
    private static boolean decodeBlock(ByteBuffer block, ByteBuffer out) throws IOException {
        int declared = checkBlock(block, 0, block.limit());
        if (declared == 0 || declared > out.remaining()) {
            return false;
        }
        out.position(out.position() + Snappy.uncompress(block, out.slice()));
        return true;
    }

    /// A block starts with its uncompressed length as an unsigned varint.
    private static int checkBlock(ByteBuffer payload, int at, int length) {
        long declared = 0;
        for (int i = 0; i < Math.min(5, length); i++) {
            byte next = payload.get(at + i);
            declared |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                break;
            }
        }
        if (declared > BLOCK_BYTES_MAX) {
            throw new MalformedBatchException("invalid snappy block length " + declared);
        }
        return (int) declared;
    }
}
