package io.moldau.broker.replication.stream;

import io.moldau.log.WholeBatches;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Builds one outgoing frame on a shard thread.
public final class FrameBuilder {
    /// The most record bytes in a frame, unless a single batch is larger.
    public static final int RECORDS_BYTES_MAX = 1024 * 1024;

    private static final int UPDATES_MAX = 2_000;

    private final LeaderHeader.Builder header = LeaderHeader.newBuilder();
    private final int bytesMax;
    private final List<ByteBuf> records = new ArrayList<>(4);
    private int recordsBytes;

    FrameBuilder(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the record bytes that still fit. A first batch is accepted even if it is larger.
    public int remainingBytes() {
        return bytesMax - recordsBytes;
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
        var buffer = Unpooled.EMPTY_BUFFER;
        try {
            buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length);
            var bytes = buffer.nioBuffer(0, length);
            slice.readFully(bytes);
            check.accept(bytes.flip());
            add(update, buffer.writerIndex(length).retain());
        } finally {
            buffer.release();
            slice.release();
        }
    }

    /// Adds an update with records that are already in memory.
    public void add(Update.Builder update, ByteBuffer batch) {
        var buffer = PooledByteBufAllocator.DEFAULT.directBuffer(batch.remaining());
        add(update, buffer.writeBytes(batch.duplicate()));
    }

    private void add(Update.Builder update, ByteBuf buffer) {
        header.addUpdates(update.setRecordsBytes(buffer.readableBytes()));
        records.add(buffer);
        recordsBytes += buffer.readableBytes();
    }

    OutgoingFrame build() {
        return new OutgoingFrame(header.build(), records, recordsBytes);
    }
}
