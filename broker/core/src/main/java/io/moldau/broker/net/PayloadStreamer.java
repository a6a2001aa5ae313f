package io.moldau.broker.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.stream.ChunkedWriteHandler;

/// Converts each [PayloadRegion] to [PayloadChunks] on TLS connections, which cannot use
/// `sendfile`.
@SuppressWarnings("FutureReturnValueIgnored") // The result of a close is unused.
final class PayloadStreamer extends ChunkedWriteHandler {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
            throws Exception {
        var part =
                message instanceof PayloadRegion region
                        ? new PayloadChunks(region, ctx.channel()::close)
                        : message;
        super.write(ctx, part, promise);
    }
}
