package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Splits a byte stream into frames: a 4-byte length followed by that many bytes. A frame that
/// arrives in one read is a slice of the read buffer. Any other gets a buffer of its own, into
/// which the socket may read the [rest][#largeRemainder()].
///
/// The first frame must be empty, so that the bytes of another protocol are not taken for a length.
final class FrameDecoder {
    /// A smaller rest of a frame is read together with the frames after it.
    private static final int LARGE_REMAINDER_BYTES = 16 * 1024;

    private final int frameBytesMax;
    private boolean started;
    private int lengthBytesSeen;
    private int length;
    private @Nullable ByteBuf partial;

    FrameDecoder(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /// Reads all of `bytes` and passes each complete frame to `frames`, which must release it.
    /// Skips empty frames.
    ///
    /// @throws CorruptedFrameException if a length is negative or exceeds the limit
    @SuppressWarnings("ReferenceEquality") // Tests for the buffer given to the socket.
    void decode(ByteBuf bytes, ByteBufAllocator allocator, Consumer<ByteBuf> frames) {
        if (bytes == partial) {
            if (!bytes.isWritable()) {
                partial = null;
                lengthBytesSeen = 0;
                frames.accept(bytes);
            }
            return;
        }
        while (bytes.isReadable()) {
            if (lengthBytesSeen < Integer.BYTES) {
                readLengthByte(bytes.readUnsignedByte());
                continue;
            }
            var frame = readFrame(bytes, allocator);
            if (frame != null) {
                lengthBytesSeen = 0;
                frames.accept(frame);
            }
        }
    }

    /// Returns the buffer of the incomplete frame if much of it is missing, and otherwise null. The
    /// caller may write the next bytes to it, and then passes it to [#decode].
    @Nullable ByteBuf largeRemainder() {
        return partial != null && partial.writableBytes() >= LARGE_REMAINDER_BYTES ? partial : null;
    }

    /// Returns true once the first frame has arrived.
    boolean hasStarted() {
        return started;
    }

    private void readLengthByte(int value) {
        length = length << Byte.SIZE | value;
        if (++lengthBytesSeen < Integer.BYTES) {
            return;
        }
        if (length < 0 || length > (started ? frameBytesMax : 0)) {
            throw new CorruptedFrameException("invalid frame length " + length);
        }
        if (length == 0) {
            started = true;
            lengthBytesSeen = 0;
        }
    }

    private @Nullable ByteBuf readFrame(ByteBuf bytes, ByteBufAllocator allocator) {
        if (partial == null && bytes.readableBytes() >= length) {
            return bytes.readRetainedSlice(length);
        }
        var frame = partial == null ? allocator.directBuffer(length, length) : partial;
        frame.writeBytes(bytes, Math.min(frame.writableBytes(), bytes.readableBytes()));
        partial = frame.isWritable() ? frame : null;
        return partial == null ? frame : null;
    }

    /// Releases an incomplete frame.
    void close() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
