package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One side of the handshake that [PeerSecret] describes. The handler precedes gRPC in the pipeline
/// and removes itself when the peer has authenticated.
abstract class SecretHandshake extends ByteToMessageDecoder {
    /// A healthy node responds immediately, so a peer that takes this long is unresponsive or not a
    /// node.
    private static final long TIMEOUT_MS = 5_000;

    final PeerSecret secret;
    final byte[] ownNonce = PeerSecret.nonce();
    private final Runnable onComplete;
    private @Nullable Future<?> timeout;

    /// @param onComplete runs once when the handshake ends, whether it succeeded or failed
    SecretHandshake(PeerSecret secret, Runnable onComplete) {
        this.secret = secret;
        this.onComplete = onComplete;
    }

    final void startTimeout(ChannelHandlerContext ctx) {
        timeout = ctx.executor().schedule(() -> expire(ctx), TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void expire(ChannelHandlerContext ctx) {
        onTimeout(ctx);
        closeNow(ctx);
    }

    /// Called when the handshake times out. The client side reconnects without logging.
    void onTimeout(ChannelHandlerContext ctx) {}

    static void send(ChannelHandlerContext ctx, ByteBuf message) {
        var _ = ctx.writeAndFlush(message);
    }

    /// Closes the connection immediately, bypassing gRPC's graceful shutdown.
    static void closeNow(ChannelHandlerContext ctx) {
        var _ = ctx.close();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        onComplete.run();
    }

    final ByteBuf hello() {
        return Unpooled.buffer(PeerSecret.HELLO_BYTES)
                .writeBytes(PeerSecret.MAGIC)
                .writeByte(PeerSecret.VERSION)
                .writeBytes(ownNonce);
    }

    /// Checks the first byte only: neither HTTP/2 nor TLS starts with it.
    static boolean isHello(ByteBuf in) {
        return in.getByte(in.readerIndex()) == PeerSecret.MAGIC[0];
    }

    /// @return the peer's nonce
    static byte[] readHello(ByteBuf in) {
        in.skipBytes(PeerSecret.HELLO_BYTES - PeerSecret.NONCE_BYTES);
        return read(in, PeerSecret.NONCE_BYTES);
    }

    static byte[] read(ByteBuf in, int count) {
        var bytes = new byte[count];
        in.readBytes(bytes);
        return bytes;
    }
}
