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
abstract class SecretProof extends ByteToMessageDecoder {
    /// A healthy node responds immediately, so a peer that takes this long is unresponsive or not a
    /// node.
    private static final long PATIENCE_MS = 5_000;

    final PeerSecret secret;
    final byte[] ownNonce = PeerSecret.nonce();
    private final Runnable ended;
    private @Nullable Future<?> end;

    /// @param ended runs once when the handshake ends, whether it succeeded or failed
    SecretProof(PeerSecret secret, Runnable ended) {
        this.secret = secret;
        this.ended = ended;
    }

    final void beginWaiting(ChannelHandlerContext ctx) {
        end = ctx.executor().schedule(() -> giveUp(ctx), PATIENCE_MS, TimeUnit.MILLISECONDS);
    }

    private void giveUp(ChannelHandlerContext ctx) {
        onSilence(ctx);
        hangUp(ctx);
    }

    /// Called when the handshake times out. The client side reconnects without logging.
    void onSilence(ChannelHandlerContext ctx) {}

    static void say(ChannelHandlerContext ctx, ByteBuf word) {
        var _ = ctx.writeAndFlush(word);
    }

    /// Closes the connection immediately, bypassing gRPC's graceful shutdown.
    static void hangUp(ChannelHandlerContext ctx) {
        var _ = ctx.close();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (end != null) {
            end.cancel(false);
        }
        ended.run();
    }

    final ByteBuf greeting() {
        return Unpooled.buffer(PeerSecret.GREETING_BYTES)
                .writeBytes(PeerSecret.MAGIC)
                .writeByte(PeerSecret.VERSION)
                .writeBytes(ownNonce);
    }

    /// Checks the first byte only: neither HTTP/2 nor TLS starts with it.
    static boolean isGreeting(ByteBuf in) {
        return in.getByte(in.readerIndex()) == PeerSecret.MAGIC[0];
    }

    /// @return the peer's nonce
    static byte[] readGreeting(ByteBuf in) {
        in.skipBytes(PeerSecret.GREETING_BYTES - PeerSecret.NONCE_BYTES);
        return read(in, PeerSecret.NONCE_BYTES);
    }

    static byte[] read(ByteBuf in, int count) {
        var bytes = new byte[count];
        in.readBytes(bytes);
        return bytes;
    }
}
