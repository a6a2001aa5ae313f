package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the buffer for the next socket read: the partial frame's buffer if there is one,
/// otherwise a new buffer whose size adapts to recent reads.
///
/// This avoids a copy: the kernel writes a large frame directly into the buffer from which it is
/// appended to the log. Each channel has its own allocator.
public final class FrameAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int GUESS_BYTES_MIN = 512;

    private final Supplier<@Nullable ByteBuf> partialFrame;
    private final int guessBytesMax;
    private int guessBytes = 2048;
    private boolean readWasSmall;
    private int lastReadBytes;

    /// @param partialFrame supplies the partial frame's buffer if it is writable, otherwise null;
    ///   the buffer must have no space for bytes of the next frame
    /// @param guessBytesMax the size limit of the other buffers
    public FrameAllocator(Supplier<@Nullable ByteBuf> partialFrame, int guessBytesMax) {
        this.guessBytesMax = guessBytesMax;
        this.partialFrame = partialFrame;
    }

    /// Shrinks the next read, because a large frame is usually followed by another. A small read
    /// suffices to get its length and leaves little to copy into the frame's buffer.
    public void expectLargeFrame() {
        guessBytes = GUESS_BYTES_MIN;
    }

    /// Returns the size of the latest socket read.
    public int lastReadBytes() {
        return lastReadBytes;
    }

    @Override
    public MaxMessageHandle newHandle() {
        return new FrameHandle();
    }

    private void adjustGuess(int attempted, int actual) {
        if (actual == attempted) {
            guessBytes = Math.min(guessBytes * 4, guessBytesMax);
            readWasSmall = false;
        } else if (actual > 0 && actual < guessBytes / 2) {
            // Shrink only after two small reads: a single one is often just the end of a burst.
            if (readWasSmall) {
                guessBytes = Math.max(guessBytes / 2, GUESS_BYTES_MIN);
            }
            readWasSmall = !readWasSmall;
        }
    }

    private final class FrameHandle extends MaxMessageHandle {
        private boolean intoPartialFrame;

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            var partial = partialFrame.get();
            intoPartialFrame = partial != null;
            // The channel releases the buffer if it reads nothing, so it needs its own reference.
            return intoPartialFrame
                    ? partial.retain()
                    : allocator.directBuffer(guessBytes, guessBytes);
        }

        @Override
        public int guess() {
            return guessBytes;
        }

        @Override
        public void lastBytesRead(int bytes) {
            lastReadBytes = bytes;
            if (!intoPartialFrame) {
                adjustGuess(attemptedBytesRead(), bytes);
            }
            super.lastBytesRead(bytes);
        }
    }
}
