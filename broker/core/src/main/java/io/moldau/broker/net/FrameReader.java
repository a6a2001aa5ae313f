package io.moldau.broker.net;

import io.moldau.peer.FrameAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Splits a connection's byte stream into frames: a 4-byte length followed by that many bytes.
///
/// A frame that arrives in one read is a slice of the read buffer. Any other frame gets its own
/// buffer once its length is known and the memory budget allows it, and [FrameAllocator] makes the
/// socket read directly into that buffer. The declared length is not trusted: the buffer starts at
/// [#INITIAL_BUFFER_BYTES_MAX] at most and doubles as bytes arrive. After a connection has
/// delivered a large frame, frames of up to twice that size are allocated in full, so only a
/// producer's first requests are copied.
///
/// Bytes that arrive while the [ReadGate] is closed are queued and parsed later, even after the end
/// of the stream.
final class FrameReader {
    /// The most that is allocated for a frame on the basis of its declared length alone.
    static final int INITIAL_BUFFER_BYTES_MAX = 64 * 1024;

    /// From this frame size on, an additional small read for the next frame's length costs less
    /// than copying the start of that frame.
    private static final int LARGE_FRAME_BYTES = 32 * 1024;

    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int LENGTH_UNKNOWN = -1;

    private final Receiver receiver;
    private final ReadGate gate;
    private final MemoryBudget budget;
    private int frameBytesMax;
    private final FrameAllocator allocator =
            new FrameAllocator(this::writablePartialFrame, READ_BYTES_MAX);

    private final Deque<ByteBuf> pendingBuffers = new ArrayDeque<>(2);
    private int lengthBytesSeen;
    private int lengthSoFar;
    private int frameBytes = LENGTH_UNKNOWN;
    private int reservedBytes; // Budget reserved for the current frame.
    private int requestedBytes;
    private MemoryBudget.@Nullable PendingReservation pendingReservation;
    private @Nullable ByteBuf partial;
    private int trustedBytes = INITIAL_BUFFER_BYTES_MAX;
    private boolean parsing;
    private boolean ended;
    private boolean closed;

    /// Receives the frames.
    interface Receiver {
        /// Takes ownership of the frame and of its reservation in the memory budget.
        void onFrame(ByteBuf frame);

        /// Reports an invalid frame, or one that cannot be buffered. The rest of the stream cannot
        /// be read.
        void onBadFrame(String reason);

        /// Reports, after [#end()], that all complete frames have been delivered.
        void onNoMoreFrames();
    }

    FrameReader(Receiver receiver, ReadGate gate, MemoryBudget budget, int frameBytesMax) {
        this.receiver = receiver;
        this.gate = gate;
        this.budget = budget;
        this.frameBytesMax = frameBytesMax;
    }

    /// Sets the size limit for subsequent frames.
    void setFrameBytesMax(int bytesMax) {
        frameBytesMax = bytesMax;
    }

    FrameAllocator allocator() {
        return allocator;
    }

    /// Returns true while a buffer is allocated for an incomplete frame.
    boolean hasPartialFrame() {
        return partial != null;
    }

    private @Nullable ByteBuf writablePartialFrame() {
        return partial != null && partial.isWritable() ? partial : null;
    }

    @SuppressWarnings("ReferenceEquality") // Tests for the buffer given to the socket.
    void onBytes(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (closed) {
            bytes.release();
        } else if (bytes == partial) {
            bytes.release(); // Releases only the channel's reference.
            if (partial.writerIndex() == frameBytes) {
                receiver.onFrame(takePartial());
            } else if (!partial.isWritable()) {
                growPartial(ctx);
            }
        } else {
            pendingBuffers.addLast(bytes);
            parsePending(ctx);
        }
        finishIfDone();
    }

    /// Ends the input. Complete frames are delivered as the gate allows, and then
    /// [Receiver#onNoMoreFrames()] is called. An incomplete last frame is discarded.
    void end() {
        ended = true;
        finishIfDone();
    }

    private void finishIfDone() {
        if (ended && !closed && !parsing && (pendingBuffers.isEmpty() || isFrameIncomplete())) {
            close();
            receiver.onNoMoreFrames();
        }
    }

    private boolean isFrameIncomplete() {
        long missing = (long) frameBytes - (partial == null ? 0 : partial.writerIndex());
        return frameBytes != LENGTH_UNKNOWN
                && missing > pendingBuffers.stream().mapToLong(ByteBuf::readableBytes).sum();
    }

    /// Pauses reading for one of the reasons in [ReadGate], until that reason is cleared.
    void pause(int reason) {
        gate.close(reason);
    }

    /// Clears a pause reason, and resumes reading if no other remains.
    void unpause(int reason, ChannelHandlerContext ctx) {
        if (gate.open(reason)) {
            resume(ctx);
        }
    }

    /// Parses the queued bytes and then resumes reading from the socket. Called when the gate
    /// opens.
    void resume(ChannelHandlerContext ctx) {
        if (!closed) {
            parsePending(ctx);
        }
    }

    private void parsePending(ChannelHandlerContext ctx) {
        if (parsing) {
            return; // Reentrant call: a response opened the gate, and the outer loop continues.
        }
        parsing = true;
        try {
            while (!closed && gate.isOpen() && !pendingBuffers.isEmpty()) {
                var bytes = pendingBuffers.peekFirst();
                while (!closed && gate.isOpen() && bytes.isReadable()) {
                    parseNext(ctx, bytes);
                    if (ended && isFrameIncomplete()) {
                        break;
                    }
                }
                if (closed || bytes.isReadable()) {
                    break;
                }
                pendingBuffers.pollFirst().release();
            }
        } finally {
            parsing = false;
        }
        finishIfDone();
        if (!closed) {
            gate.resume();
        }
    }

    private void parseNext(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (partial != null) {
            fillPartial(ctx, bytes);
        } else if (frameBytes == LENGTH_UNKNOWN) {
            readLength(bytes);
        } else if (reserve(
                ctx, Math.min(frameBytes, Math.max(trustedBytes, bytes.readableBytes())))) {
            startFrame(ctx.alloc(), bytes);
        }
    }

    private void fillPartial(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (partial.isWritable() || growPartial(ctx)) {
            partial.writeBytes(bytes, Math.min(partial.writableBytes(), bytes.readableBytes()));
        }
        if (partial != null && partial.writerIndex() == frameBytes) {
            receiver.onFrame(takePartial());
        }
    }

    /// Doubles the capacity of the partial frame's buffer. It stays the same object, so
    /// [FrameAllocator] continues to use it.
    ///
    /// @return false if the memory is not available; the gate is then closed
    private boolean growPartial(ChannelHandlerContext ctx) {
        int bytes = (int) Math.min(frameBytes, 2L * partial.capacity());
        if (!reserve(ctx, bytes)) {
            return false;
        }
        try {
            partial.capacity(bytes);
            return true;
        } catch (OutOfMemoryError e) {
            rejectOutOfMemory();
            return false;
        }
    }

    private void readLength(ByteBuf bytes) {
        if (lengthBytesSeen == 0 && bytes.readableBytes() >= Integer.BYTES) {
            lengthSoFar = bytes.readInt();
            lengthBytesSeen = Integer.BYTES;
        } else {
            lengthSoFar = (lengthSoFar << Byte.SIZE) | bytes.readUnsignedByte();
            lengthBytesSeen++;
        }
        if (lengthBytesSeen < Integer.BYTES) {
            return;
        }
        if (lengthSoFar < 0) {
            receiver.onBadFrame("negative frame length " + lengthSoFar);
        } else if (lengthSoFar > frameBytesMax) {
            receiver.onBadFrame(
                    "frame of %s bytes exceeds this connection's limit of %s bytes"
                            .formatted(lengthSoFar, frameBytesMax));
        } else {
            frameBytes = lengthSoFar;
            lengthSoFar = 0;
            lengthBytesSeen = 0;
            if (frameBytes == 0) { // No further byte will arrive for an empty frame.
                endFrame();
                receiver.onFrame(Unpooled.EMPTY_BUFFER);
            }
        }
    }

    /// Ensures that the current frame has reserved `bytes` of the budget. If that is not possible
    /// now, pauses reading, queues for the memory and returns false.
    private boolean reserve(ChannelHandlerContext ctx, int bytes) {
        if (reservedBytes >= bytes) {
            return true;
        }
        int missing = bytes - reservedBytes;
        if (reservedBytes == 0 ? budget.tryReserve(missing) : budget.tryReserveMore(missing)) {
            reservedBytes = bytes;
            return true;
        }
        gate.close(ReadGate.NO_MEMORY);
        requestedBytes = bytes;
        pendingReservation =
                budget.enqueue(missing, reservedBytes, ctx.executor(), () -> onGranted(ctx));
        return false;
    }

    private void onGranted(ChannelHandlerContext ctx) {
        if (closed) {
            return; // close() could not cancel this grant and has already released its bytes.
        }
        pendingReservation = null;
        reservedBytes = requestedBytes;
        if (partial != null) {
            growPartial(ctx); // The next socket read uses it, unless bytes are already queued.
        }
        unpause(ReadGate.NO_MEMORY, ctx);
    }

    private void startFrame(ByteBufAllocator alloc, ByteBuf bytes) {
        if (bytes.readableBytes() >= frameBytes) {
            var frame = bytes.readRetainedSlice(frameBytes);
            endFrame();
            receiver.onFrame(frame);
            return;
        }
        try {
            partial = alloc.directBuffer(reservedBytes, frameBytes);
        } catch (OutOfMemoryError e) {
            rejectOutOfMemory();
            return;
        }
        partial.writeBytes(bytes);
    }

    private void rejectOutOfMemory() {
        receiver.onBadFrame("not enough direct memory for a frame of " + frameBytes + " bytes");
    }

    private ByteBuf takePartial() {
        var frame = partial;
        partial = null;
        if (frameBytes >= LARGE_FRAME_BYTES) {
            allocator.expectLargeFrame();
        }
        // Allow for somewhat larger frames, so that they are allocated in full too.
        trustedBytes = (int) Math.max(trustedBytes, Math.min(frameBytesMax, 2L * frameBytes));
        endFrame();
        return frame;
    }

    private void endFrame() {
        frameBytes = LENGTH_UNKNOWN;
        reservedBytes = 0;
    }

    /// Releases all buffers and reserved memory. Idempotent.
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        // If the grant is already scheduled on this event loop, its bytes are released here.
        boolean grantedTooLate = pendingReservation != null && !pendingReservation.cancel();
        budget.release(grantedTooLate ? requestedBytes : reservedBytes);
        if (partial != null) {
            partial.release();
            partial = null;
        }
        pendingBuffers.forEach(ByteBuf::release);
        pendingBuffers.clear();
    }
}
