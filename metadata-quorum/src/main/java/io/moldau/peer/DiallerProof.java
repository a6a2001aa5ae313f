package io.moldau.peer;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The client side of the shared-secret handshake. The client authenticates first, and the
/// connection becomes active only when both sides have authenticated.
final class DiallerProof extends SecretProof {
    /// Receives the reason for a failed handshake.
    interface Refusals {
        void refused(Strangers.Kind kind);
    }

    private final Refusals refusals;
    private byte @Nullable [] othersNonce;

    DiallerProof(PeerSecret secret, Refusals refusals) {
        super(secret, () -> {});
        this.refusals = refusals;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        beginWaiting(ctx);
        say(ctx, greeting());
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (othersNonce == null) {
            onGreeting(ctx, in);
        } else if (in.getByte(in.readerIndex()) == 0) {
            refuse(ctx, in, Strangers.Kind.ANOTHER_SECRET);
        } else if (in.readableBytes() > PeerSecret.PROOF_BYTES) {
            in.skipBytes(1);
            onProof(ctx, in, othersNonce);
        }
    }

    private void onGreeting(ChannelHandlerContext ctx, ByteBuf in) {
        if (!isGreeting(in)) {
            refuse(ctx, in, Strangers.Kind.NO_SECRET);
        } else if (in.readableBytes() >= PeerSecret.GREETING_BYTES) {
            var nonce = readGreeting(in);
            othersNonce = nonce;
            var proof = secret.proof(PeerSecret.Side.DIALLER, ownNonce, nonce);
            say(ctx, Unpooled.wrappedBuffer(proof));
        }
    }

    private void onProof(ChannelHandlerContext ctx, ByteBuf in, byte[] nonce) {
        var proof = read(in, PeerSecret.PROOF_BYTES);
        if (secret.isProof(proof, PeerSecret.Side.ACCEPTOR, ownNonce, nonce)) {
            ctx.fireChannelActive();
            ctx.pipeline().remove(this);
        } else {
            refuse(ctx, in, Strangers.Kind.ANOTHER_SECRET);
        }
    }

    private void refuse(ChannelHandlerContext ctx, ByteBuf in, Strangers.Kind kind) {
        in.skipBytes(in.readableBytes());
        refusals.refused(kind);
        ctx.fireExceptionCaught(
                Status.UNAVAILABLE.withDescription(kind.ofAcceptor()).asRuntimeException());
        hangUp(ctx);
    }
}
