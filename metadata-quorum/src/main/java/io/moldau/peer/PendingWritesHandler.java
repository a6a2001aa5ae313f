package io.moldau.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/// Buffers outbound messages until the peer has authenticated.
final class PendingWritesHandler extends ChannelOutboundHandlerAdapter {
    private @Nullable PendingWriteQueue pending;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        pending = new PendingWriteQueue(ctx);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (pending == null) {
            var _ = ctx.write(message, promise);
        } else {
            pending.add(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (pending == null) {
            ctx.flush();
        }
    }

    void release(ChannelHandlerContext ctx) {
        var queue = pending;
        pending = null;
        if (queue != null) {
            var _ = queue.removeAndWriteAll();
            ctx.flush();
        }
        ctx.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (pending != null) {
            pending.removeAndFailAll(new ClosedChannelException());
        }
    }
}
