package io.moldau.broker.net;

import io.moldau.broker.net.RequestMemory.Priority;
import io.moldau.broker.net.RequestMemory.Reservation;
import io.moldau.peer.FrameAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
/// While memory is scarce, a frame that arrives slowly reserves its remaining bytes at once, with a
/// lower priority. Otherwise slow frames would hold all memory and none could complete.
///
/// Bytes that arrive while the [ReadGate] is closed are queued and parsed later, even after the end
/// of the stream.
final class FrameReader {
    /// The most that is allocated for a frame on the basis of its declared length alone.
    static final int INITIAL_BUFFER_BYTES_MAX = RequestMemory.LARGE_FRAME_BYTES;

    /// From this frame size on, an additional small read for the next frame's length costs less
    /// than copying the start of that frame.
    private static final int LARGE_FRAME_BYTES = 32 * 1024;

    /// A frame is slow if it takes longer than this plus [#SLOW_NANOS_PER_BYTE], which is 1 MB/s.
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SLOW_NANOS_PER_BYTE = 1_000;

    /// The most that a slow frame reserves before it has delivered half as much.
    private static final int SLOW_FRAME_BYTES = 2 * 1024 * 1024;

    private static final int MODERATE_FRAME_BYTES = 256 * 1024;

    /// The pool's chunks of 4 MiB waste up to half of their memory on larger frames.
    private static final int WELL_POOLED_BYTES_MAX = 1024 * 1024;

    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int LENGTH_UNKNOWN = -1;

    private final Receiver receiver;
    private final ReadGate gate;
    private final RequestMemory budget;
    private final RequestMemory.Reservation reservation;

    /// The memory of this connection's frames, including those that have been delivered.
    private final AtomicLong heldBytes = new AtomicLong();

    private int frameBytesMax;
    private final FrameAllocator allocator =
            new FrameAllocator(this::writablePartialFrame, READ_BYTES_MAX);

    private final Deque<ByteBuf> pendingBuffers = new ArrayDeque<>(2);
    private int lengthBytesSeen;
    private int lengthSoFar;
    private int frameBytes = LENGTH_UNKNOWN;
    private int reservedBytes; // Budget reserved for the current frame.
    private @Nullable ChannelHandlerContext waitingContext;
    private long receivingSinceNanos;
    private boolean isSlow;
    private @Nullable ByteBuf partial;
    private int trustedBytes = INITIAL_BUFFER_BYTES_MAX;
    private boolean parsing;
    private boolean ended;
    private boolean closed;

    /// Receives the frames.
    interface Receiver {
        /// Takes ownership of the frame, and must pass it to [FrameReader#release].
        void onFrame(ByteBuf frame);

        /// Reports an invalid frame, or one that cannot be buffered. The rest of the stream cannot
        /// be read.
        void onBadFrame(String reason);

        /// Reports, after [#end()], that all complete frames have been delivered.
        void onNoMoreFrames();
    }

    FrameReader(Receiver receiver, ReadGate gate, RequestMemory budget, int frameBytesMax) {
        this.reservation = budget.new Reservation(this::scheduleGranted);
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

    /// Thread-safe.
    long heldBytes() {
        return heldBytes.get();
    }

    /// Releases a delivered frame and its memory.
    void release(ByteBuf frame) {
        int bytes = frame.capacity();
        frame.release();
        addHeld(-bytes);
        budget.release(bytes);
    }

    private void addHeld(int bytes) {
        heldBytes.lazySet(heldBytes.getPlain() + bytes);
    }

    /// Returns how many bytes the socket has just read into the argument of [#onBytes].
    @SuppressWarnings("ReferenceEquality") // Tests for the buffer given to the socket.
    int newBytesIn(ByteBuf bytes) {
        return bytes == partial ? allocator.lastReadBytes() : bytes.readableBytes();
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
        } else if (reserveFirst(ctx, bytes.readableBytes())) {
            startFrame(ctx.alloc(), bytes);
        }
    }

    private boolean reserveFirst(ChannelHandlerContext ctx, int arrivedBytes) {
        if (frameBytes >= RequestMemory.LARGE_FRAME_BYTES) {
            int wanted = Math.min(frameBytes, trustedBytes);
            int bytes = budget.isScarce(wanted) ? INITIAL_BUFFER_BYTES_MAX : wanted;
            return reserve(
                    ctx, Math.min(frameBytes, Math.max(bytes, arrivedBytes)), promptPriority());
        }
        if (arrivedBytes >= frameBytes && heldBytes.getPlain() == 0) {
            reservation.takeSmall(frameBytes);
            onReserved();
        }
        return reserve(ctx, frameBytes, Priority.SMALL);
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
        if (reservedBytes == partial.capacity() && !reserveMore(ctx)) {
            return false;
        }
        try {
            partial.capacity(reservedBytes);
            return true;
        } catch (OutOfMemoryError e) {
            rejectOutOfMemory();
            return false;
        }
    }

    private boolean reserveMore(ChannelHandlerContext ctx) {
        isSlow |=
                System.nanoTime() - receivingSinceNanos
                        > SLOW_NANOS + SLOW_NANOS_PER_BYTE * reservedBytes;
        long bytes = 2L * reservedBytes;
        if (isSlow && budget.isScarce(reservedBytes)) {
            bytes = Math.max(bytes, SLOW_FRAME_BYTES);
        }
        return reserve(
                ctx, (int) Math.min(frameBytes, bytes), isSlow ? Priority.SLOW : promptPriority());
    }

    private Priority promptPriority() {
        return frameBytes <= MODERATE_FRAME_BYTES && heldBytes.getPlain() == reservedBytes
                ? Priority.MODERATE
                : Priority.PROMPT;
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
    private boolean reserve(ChannelHandlerContext ctx, int bytes, Priority priority) {
        if (reservedBytes >= bytes) {
            return true;
        }
        waitingContext = ctx;
        if (reservation.growTo(bytes, priority)) {
            onReserved();
            return true;
        }
        gate.close(ReadGate.NO_MEMORY);
        return false;
    }

    private void onReserved() {
        addHeld(reservation.bytes() - reservedBytes);
        reservedBytes = reservation.bytes();
    }

    private void scheduleGranted() {
        var ctx = waitingContext;
        ctx.executor().execute(() -> onGranted(ctx));
    }

    private void onGranted(ChannelHandlerContext ctx) {
        if (closed) {
            return; // close() has already released the granted bytes.
        }
        onReserved();
        receivingSinceNanos = System.nanoTime();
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
            boolean isExact = frameBytes > WELL_POOLED_BYTES_MAX && budget.isScarce(0);
            partial =
                    (isExact ? UnpooledByteBufAllocator.DEFAULT : alloc)
                            .directBuffer(reservedBytes, frameBytes);
        } catch (OutOfMemoryError e) {
            rejectOutOfMemory();
            return;
        }
        receivingSinceNanos = System.nanoTime();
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
        isSlow = false;
        reservation.transferToFrame();
    }

    /// Releases all buffers and reserved memory. Idempotent.
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        reservation.cancel();
        addHeld(-reservedBytes);
        if (partial != null) {
            partial.release();
            partial = null;
        }
        pendingBuffers.forEach(ByteBuf::release);
        pendingBuffers.clear();
    }
}
