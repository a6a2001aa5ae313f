package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Buffers inbound bytes until [#release]. If the connection closes first, they are discarded.
class PendingReadsHandler extends ChannelInboundHandlerAdapter {
    /// A node sends no more than HTTP/2's initial window before it receives a response.
    private static final int PENDING_BYTES_MAX = 256 << 10;

    private final Queue<ByteBuf> pending = new ArrayDeque<>();
    private int pendingBytes;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var bytes = (ByteBuf) message;
        pending.add(bytes);
        pendingBytes += bytes.capacity();
        if (pendingBytes > PENDING_BYTES_MAX) {
            var _ = ctx.close();
        }
    }

    /// Passes the buffered bytes on and leaves the pipeline.
    final void release(ChannelHandlerContext ctx) {
        for (@Nullable ByteBuf bytes = pending.poll(); bytes != null; bytes = pending.poll()) {
            ctx.fireChannelRead(bytes);
        }
        ctx.fireChannelReadComplete();
        if (!ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        pending.forEach(ByteBuf::release);
        pending.clear();
    }
}
