package io.moldau.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/// Buffers outbound messages until the peer has authenticated.
final class HeldWrites extends ChannelOutboundHandlerAdapter {
    private @Nullable PendingWriteQueue held;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        held = new PendingWriteQueue(ctx);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (held == null) {
            var _ = ctx.write(message, promise);
        } else {
            held.add(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (held == null) {
            ctx.flush();
        }
    }

    void release(ChannelHandlerContext ctx) {
        var all = held;
        held = null;
        if (all != null) {
            var _ = all.removeAndWriteAll();
            ctx.flush();
        }
        ctx.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (held != null) {
            held.removeAndFailAll(new ClosedChannelException());
        }
    }
}
