package io.moldau.broker.replication.stream;

import io.moldau.log.WholeBatches;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Builds one outgoing frame on a shard thread.
public final class FrameBuilder {
    private static final int UPDATES_MAX = 2_000;

    private final LeaderHeader.Builder header = LeaderHeader.newBuilder();
    private final int bytesMax;
    private ByteBuf records = Unpooled.EMPTY_BUFFER;

    FrameBuilder(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the record bytes that still fit. A first batch is accepted even if it is larger.
    public int remainingBytes() {
        return bytesMax - records.readableBytes();
    }

    boolean isEmpty() {
        return header.getUpdatesCount() == 0;
    }

    boolean isFull() {
        return remainingBytes() <= 0 || header.getUpdatesCount() >= UPDATES_MAX;
    }

    /// Adds an update without records.
    public void add(Update.Builder update) {
        header.addUpdates(update);
    }

    /// Adds an update with records, which are read immediately with as few system calls as
    /// possible. Releases the caller's reference to the slice.
    ///
    /// @param check validates the bytes that were read, and throws if they are invalid
    /// @throws UncheckedIOException on a disk error, in which case nothing is added
    public void add(Update.Builder update, WholeBatches batches, Consumer<ByteBuffer> check) {
        var slice = batches.slice();
        int length = slice.length();
        allocateIfNeeded(length);
        int start = records.writerIndex();
        boolean added = false;
        try {
            long position = slice.position();
            while (records.writerIndex() - start < length) {
                int left = length - (records.writerIndex() - start);
                int count = records.writeBytes(slice.channel(), position, left);
                if (count <= 0) {
                    throw new EOFException("unexpected end of segment file while reading records");
                }
                position += count;
            }
            check.accept(records.nioBuffer(start, length));
            header.addUpdates(update.setRecordsBytes(length));
            added = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (!added) {
                records.writerIndex(start);
            }
            slice.release();
        }
    }

    /// Adds an update with records that are already in memory.
    public void add(Update.Builder update, ByteBuffer batch) {
        allocateIfNeeded(batch.remaining());
        header.addUpdates(update.setRecordsBytes(batch.remaining()));
        records.writeBytes(batch.duplicate());
    }

    private void allocateIfNeeded(int length) {
        if (records.capacity() == 0) {
            records = PooledByteBufAllocator.DEFAULT.heapBuffer(length);
        }
    }

    OutgoingFrame build() {
        return new OutgoingFrame(header.build(), records);
    }

    /// Releases the buffer of a frame that will not be sent.
    void discard() {
        records.release();
    }
}
