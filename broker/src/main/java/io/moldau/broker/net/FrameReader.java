package io.moldau.broker.net;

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
/// [#UNPROVEN_BYTES] at most and doubles as bytes arrive. After a connection has delivered a large
/// frame, frames of up to twice that size are allocated in full, so only a producer's first
/// requests are copied.
///
/// Bytes that arrive while the [ReadGate] is closed are queued and parsed later, even after the end
/// of the stream.
final class FrameReader {
    /// The most that is allocated for a frame on the basis of its declared length alone.
    static final int UNPROVEN_BYTES = 64 * 1024;

    /// From this frame size on, an additional small read for the next frame's length costs less
    /// than copying the start of that frame.
    private static final int LARGE_FRAME_BYTES = 32 * 1024;

    private static final int LENGTH_UNKNOWN = -1;

    private final Receiver receiver;
    private final ReadGate gate;
    private final MemoryBudget budget;
    private int frameBytesMax;
    private final FrameAllocator allocator = new FrameAllocator(this::halfWithRoom);

    private final Deque<ByteBuf> arrived = new ArrayDeque<>(2);
    private int lengthBytesSeen;
    private int lengthSoFar;
    private int frameBytes = LENGTH_UNKNOWN;
    private int heldBytes; // Budget reserved for the current frame.
    private int wantedBytes;
    private MemoryBudget.@Nullable Leave waiting;
    private @Nullable ByteBuf half;
    private int provenBytes = UNPROVEN_BYTES;
    private boolean cutting;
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
    void allow(int bytesMax) {
        frameBytesMax = bytesMax;
    }

    FrameAllocator allocator() {
        return allocator;
    }

    /// Returns true while a buffer is allocated for an incomplete frame.
    boolean holdsHalfFrame() {
        return half != null;
    }

    private @Nullable ByteBuf halfWithRoom() {
        return half != null && half.isWritable() ? half : null;
    }

    @SuppressWarnings("ReferenceEquality") // Tests for the buffer given to the socket.
    void onBytes(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (closed) {
            bytes.release();
        } else if (bytes == half) {
            bytes.release(); // Releases only the channel's reference.
            if (half.writerIndex() == frameBytes) {
                receiver.onFrame(takeHalf());
            } else if (!half.isWritable()) {
                growHalf(ctx);
            }
        } else {
            arrived.addLast(bytes);
            cut(ctx);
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
        if (ended && !closed && !cutting && (arrived.isEmpty() || isCutOff())) {
            close();
            receiver.onNoMoreFrames();
        }
    }

    private boolean isCutOff() {
        long missing = (long) frameBytes - (half == null ? 0 : half.writerIndex());
        return frameBytes != LENGTH_UNKNOWN
                && missing > arrived.stream().mapToLong(ByteBuf::readableBytes).sum();
    }

    /// Pauses reading for one of the reasons in [ReadGate], until that reason is cleared.
    void pause(int reason) {
        gate.close(reason);
    }

    /// Clears a pause reason, and resumes reading if no other remains.
    void goOn(int reason, ChannelHandlerContext ctx) {
        if (gate.open(reason)) {
            resume(ctx);
        }
    }

    /// Parses the queued bytes and then resumes reading from the socket. Called when the gate
    /// opens.
    void resume(ChannelHandlerContext ctx) {
        if (!closed) {
            cut(ctx);
        }
    }

    private void cut(ChannelHandlerContext ctx) {
        if (cutting) {
            return; // Reentrant call: a response opened the gate, and the outer loop continues.
        }
        cutting = true;
        try {
            while (!closed && gate.isOpen() && !arrived.isEmpty()) {
                var bytes = arrived.peekFirst();
                while (!closed && gate.isOpen() && bytes.isReadable()) {
                    step(ctx, bytes);
                    if (ended && isCutOff()) {
                        break;
                    }
                }
                if (closed || bytes.isReadable()) {
                    break;
                }
                arrived.pollFirst().release();
            }
        } finally {
            cutting = false;
        }
        finishIfDone();
        if (!closed) {
            gate.resume();
        }
    }

    private void step(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (half != null) {
            fillHalf(ctx, bytes);
        } else if (frameBytes == LENGTH_UNKNOWN) {
            readLength(bytes);
        } else if (holds(ctx, Math.min(frameBytes, Math.max(provenBytes, bytes.readableBytes())))) {
            startFrame(ctx.alloc(), bytes);
        }
    }

    private void fillHalf(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (half.isWritable() || growHalf(ctx)) {
            half.writeBytes(bytes, Math.min(half.writableBytes(), bytes.readableBytes()));
        }
        if (half != null && half.writerIndex() == frameBytes) {
            receiver.onFrame(takeHalf());
        }
    }

    /// Doubles the capacity of the partial frame's buffer. It stays the same object, so
    /// [FrameAllocator] continues to use it.
    ///
    /// @return false if the memory is not available; the gate is then closed
    private boolean growHalf(ChannelHandlerContext ctx) {
        int bytes = (int) Math.min(frameBytes, 2L * half.capacity());
        if (!holds(ctx, bytes)) {
            return false;
        }
        try {
            half.capacity(bytes);
            return true;
        } catch (OutOfMemoryError e) {
            refuseForMemory();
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
    private boolean holds(ChannelHandlerContext ctx, int bytes) {
        if (heldBytes >= bytes) {
            return true;
        }
        int missing = bytes - heldBytes;
        if (heldBytes == 0 ? budget.tryTake(missing) : budget.tryTakeMore(missing)) {
            heldBytes = bytes;
            return true;
        }
        gate.close(ReadGate.NO_MEMORY);
        wantedBytes = bytes;
        waiting = budget.await(missing, heldBytes, ctx.executor(), () -> onGranted(ctx));
        return false;
    }

    private void onGranted(ChannelHandlerContext ctx) {
        if (closed) {
            return; // close() could not cancel this grant and has already released its bytes.
        }
        waiting = null;
        heldBytes = wantedBytes;
        if (half != null) {
            growHalf(ctx); // The next socket read uses it, unless bytes are already queued.
        }
        goOn(ReadGate.NO_MEMORY, ctx);
    }

    private void startFrame(ByteBufAllocator alloc, ByteBuf bytes) {
        if (bytes.readableBytes() >= frameBytes) {
            var frame = bytes.readRetainedSlice(frameBytes);
            endFrame();
            receiver.onFrame(frame);
            return;
        }
        try {
            half = alloc.directBuffer(heldBytes, frameBytes);
        } catch (OutOfMemoryError e) {
            refuseForMemory();
            return;
        }
        half.writeBytes(bytes);
    }

    private void refuseForMemory() {
        receiver.onBadFrame("not enough direct memory for a frame of " + frameBytes + " bytes");
    }

    private ByteBuf takeHalf() {
        var frame = half;
        half = null;
        if (frameBytes >= LARGE_FRAME_BYTES) {
            allocator.expectLargeFrame();
        }
        // Allow for somewhat larger frames, so that they are allocated in full too.
        provenBytes = (int) Math.max(provenBytes, Math.min(frameBytesMax, 2L * frameBytes));
        endFrame();
        return frame;
    }

    private void endFrame() {
        frameBytes = LENGTH_UNKNOWN;
        heldBytes = 0;
    }

    /// Releases all buffers and reserved memory. Idempotent.
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        // If the grant is already scheduled on this event loop, its bytes are released here.
        boolean grantedTooLate = waiting != null && !waiting.leave();
        budget.giveBack(grantedTooLate ? wantedBytes : heldBytes);
        if (half != null) {
            half.release();
            half = null;
        }
        arrived.forEach(ByteBuf::release);
        arrived.clear();
    }
}
