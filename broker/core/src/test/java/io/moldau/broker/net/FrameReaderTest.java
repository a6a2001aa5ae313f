package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FrameReaderTest implements FrameReader.Receiver {
    private static final int MIB = 1 << 20;
    private static final PooledByteBufAllocator POOL = Frames.pool();

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final RequestMemory budget = new RequestMemory(new MemoryAccount(16 * MIB));
    private final FrameReader reader =
            new FrameReader(this, new ReadGate(channel.config()), budget, 8 * MIB);
    private final ChannelHandlerContext context = context();
    private final List<Integer> frames = new ArrayList<>();

    private ChannelHandlerContext context() {
        channel.config().setAllocator(POOL);
        channel.pipeline().addLast("reader", new ChannelInboundHandlerAdapter());
        return channel.pipeline().context("reader");
    }

    @Override
    public void onFrame(ByteBuf frame) {
        frames.add(frame.readableBytes());
        reader.release(frame);
    }

    @Override
    public void onNoMoreFrames() {
        // The tests check only the received frames.
    }

    @Override
    public void onBadFrame(String reason) {
        throw new AssertionError(reason);
    }

    @AfterEach
    void holdsNothingOnceClosed() {
        reader.close();
        channel.close().syncUninterruptibly();
        assertThat(budget.usedBytes()).isZero();
        assertThat(POOL.pinnedDirectMemory()).isZero();
    }

    private void startFrame(int bytes) {
        reader.onBytes(context, Unpooled.buffer(Integer.BYTES + 1).writeInt(bytes).writeByte(0));
    }

    /// Reads into the buffer that the allocator provides, as the socket does.
    private void read(int bytes) {
        int remaining = bytes;
        while (remaining > 0) {
            var buffer = reader.allocator().newHandle().allocate(POOL);
            int count = Math.min(remaining, buffer.writableBytes());
            reader.onBytes(context, buffer.writeZero(count));
            remaining -= count;
        }
    }

    /// Kerberos uses empty tokens.
    @Test
    void deliversAnEmptyFrameAsSoonAsItsLengthIsRead() {
        // when
        reader.onBytes(context, Unpooled.buffer(Integer.BYTES).writeInt(0));

        // then
        assertThat(frames).containsExactly(0);
    }

    @Test
    void reservesLittleMemoryForALengthPrefix() {
        // when
        startFrame(3 * MIB);

        // then
        assertThat(budget.usedBytes()).isEqualTo(FrameReader.INITIAL_BUFFER_BYTES_MAX);
    }

    @Test
    void reservesAtMostTwiceTheReceivedBytes() {
        // given
        startFrame(3 * MIB);

        // when
        read(300_000);

        // then
        assertThat(budget.usedBytes()).isBetween(300_000L, 600_000L);
        assertThat(POOL.pinnedDirectMemory()).isBetween(300_000L, 600_000L);
    }

    @Test
    void allocatesAFrameInFullAfterOneOfSimilarSize() {
        // given
        startFrame(MIB);
        read(MIB - 1);

        // when
        startFrame(MIB + 100_000);
        var buffer = reader.allocator().newHandle().allocate(POOL);
        int writableBytes = buffer.writableBytes();
        buffer.release();

        // then
        assertThat(frames).containsExactly(MIB);
        assertThat(writableBytes).isEqualTo(MIB + 100_000 - 1);
    }
}
