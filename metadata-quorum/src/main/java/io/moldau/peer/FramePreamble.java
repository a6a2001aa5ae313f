package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// The first bytes of a [FrameConnection], which distinguish it from a gRPC connection on the same
/// port. They precede the TLS and shared-secret handshakes and grant no access.
///
/// ```
/// 0xF7 'M' 'L' 'F' | index of the client's event loop i32
/// ```
///
/// The connections of the metadata quorum have the index [#QUORUM].
///
/// HTTP/2, TLS and the shared-secret handshake each start with another byte.
final class FramePreamble extends ChannelInboundHandlerAdapter {
    static final int BYTES = 8;
    static final int QUORUM = -2;

    private static final int MAGIC = 0xF74D4C46;

    private final int loopIndex;

    /// Creates the handler that sends the preamble when an outbound connection is established.
    FramePreamble(int loopIndex) {
        this.loopIndex = loopIndex;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        var _ = ctx.writeAndFlush(ctx.alloc().buffer(BYTES).writeInt(MAGIC).writeInt(loopIndex));
        ctx.fireChannelActive();
        ctx.pipeline().remove(this);
    }

    /// Returns true if the first byte is that of a preamble.
    static boolean startsIn(ByteBuf bytes) {
        return bytes.getByte(bytes.readerIndex()) == (byte) (MAGIC >>> 24);
    }

    /// Reads a preamble and returns its event loop index, or -1 if it is invalid.
    static int read(ByteBuf bytes) {
        return bytes.readInt() == MAGIC ? bytes.readInt() : -1;
    }
}
