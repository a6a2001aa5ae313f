package io.moldau.log.batch;

import java.nio.ByteBuffer;

/// Validates the snappy framing that Kafka clients use, before the codec reads it.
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
    private static final int PREAMBLE_BYTES = 16;
    private static final int BLOCK_BYTES_MAX = 64 << 20;

    private SnappyFrames() {}

    /// @throws MalformedBatchException if a frame or block declares an invalid length
    static void check(ByteBuffer payload) {
        if (payload.remaining() < PREAMBLE_BYTES || payload.getLong(0) != MAGIC) {
            checkBlock(payload, 0, payload.remaining()); // A single block without framing.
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
            checkBlock(payload, at, length);
            at += length;
        }
    }

    /// A block starts with its uncompressed length as an unsigned varint.
    private static void checkBlock(ByteBuffer payload, int at, int length) {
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
    }
}
