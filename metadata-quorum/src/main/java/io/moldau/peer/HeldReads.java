package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Buffers inbound bytes until [#release]. If the connection closes first, they are discarded.
class HeldReads extends ChannelInboundHandlerAdapter {
    /// A node sends no more than HTTP/2's initial window before it receives a response.
    private static final int HELD_BYTES_MAX = 256 << 10;

    private final Queue<ByteBuf> held = new ArrayDeque<>();
    private int heldBytes;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var bytes = (ByteBuf) message;
        held.add(bytes);
        heldBytes += bytes.capacity();
        if (heldBytes > HELD_BYTES_MAX) {
            var _ = ctx.close();
        }
    }

    /// Passes the buffered bytes on and leaves the pipeline.
    final void release(ChannelHandlerContext ctx) {
        for (@Nullable ByteBuf bytes = held.poll(); bytes != null; bytes = held.poll()) {
            ctx.fireChannelRead(bytes);
        }
        ctx.fireChannelReadComplete();
        if (!ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        held.forEach(ByteBuf::release);
        held.clear();
    }
}
