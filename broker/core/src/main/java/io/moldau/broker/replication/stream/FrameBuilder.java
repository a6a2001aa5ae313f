package io.moldau.broker.replication.stream;

import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Builds one outgoing frame on a shard thread.
public final class FrameBuilder {
    /// The most record bytes in a frame, unless a single batch is larger.
    public static final int RECORDS_BYTES_MAX = 1024 * 1024;

    private static final int UPDATES_MAX = 2_000;

    private final LeaderHeader.Builder header = LeaderHeader.newBuilder();
    private final int bytesMax;
    private final List<ByteBuf> records = new ArrayList<>(4);
    private int recordsBytes;
    private int producerStateBytes;
    private int catchUpBytes;

    FrameBuilder(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the record bytes that still fit. A first batch is accepted even if it is larger.
    public int remainingBytes() {
        return bytesMax - recordsBytes - producerStateBytes;
    }

    /// Records that `bytes` of this frame are for a follower that no commit waits for.
    public void onCatchUp(int bytes) {
        catchUpBytes += bytes;
    }

    int catchUpBytes() {
        return catchUpBytes;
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
        producerStateBytes += update.getAccepted().getProducerState().size();
    }

    /// Adds an update with records, without copying them. The caller still closes `read`.
    public void add(Update.Builder update, ReadRecords read) {
        add(update, read.retainedView());
    }

    /// Adds an update with a copy of `batch`.
    public void add(Update.Builder update, ByteBuffer batch) {
        var buffer = PooledByteBufAllocator.DEFAULT.directBuffer(batch.remaining());
        add(update, buffer.writeBytes(batch.duplicate()));
    }

    private void add(Update.Builder update, ByteBuf buffer) {
        header.addUpdates(update.setRecordsBytes(buffer.readableBytes()));
        producerStateBytes += update.getAccepted().getProducerState().size();
        records.add(buffer);
        recordsBytes += buffer.readableBytes();
    }

    OutgoingFrame build() {
        return new OutgoingFrame(header.build(), records, recordsBytes);
    }
}
