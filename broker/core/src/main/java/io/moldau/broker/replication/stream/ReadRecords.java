package io.moldau.broker.replication.stream;

import io.moldau.log.WholeBatches;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Whole batches that a leader has read from its log into a send buffer. The frames of several
/// followers can share them, and each frame keeps the buffer until it is sent.
public final class ReadRecords implements AutoCloseable {
    private final ByteBuf buffer;
    private final long nextOffset;

    private ReadRecords(ByteBuf buffer, long nextOffset) {
        this.buffer = buffer;
        this.nextOffset = nextOffset;
    }

    /// Reads the batches with as few system calls as possible, and releases their slice.
    ///
    /// @param check validates the bytes that were read, and throws if they are invalid
    /// @throws UncheckedIOException on a disk error
    public static ReadRecords of(WholeBatches batches, Consumer<ByteBuffer> check) {
        var slice = batches.slice();
        int length = slice.length();
        var buffer = Unpooled.EMPTY_BUFFER;
        try {
            buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length);
            var bytes = buffer.nioBuffer(0, length);
            slice.readFully(bytes);
            check.accept(bytes.flip());
            return new ReadRecords(buffer.writerIndex(length).retain(), batches.nextOffset());
        } finally {
            buffer.release();
            slice.release();
        }
    }

    /// See [WholeBatches#nextOffset()].
    public long nextOffset() {
        return nextOffset;
    }

    public int sizeBytes() {
        return buffer.readableBytes();
    }

    /// Returns a view of the bytes, which the caller must release.
    ByteBuf retainedView() {
        return buffer.retainedDuplicate();
    }

    @Override
    public void close() {
        buffer.release();
    }
}
