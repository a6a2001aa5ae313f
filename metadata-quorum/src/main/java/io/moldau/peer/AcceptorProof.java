package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server side of the shared-secret handshake. Until the client has authenticated, no inbound
/// bytes reach gRPC and gRPC's writes are buffered.
final class AcceptorProof extends SecretProof {
    private static final int HTTP2_SETTINGS = 4;
    private static final int HTTP2_GOAWAY = 7;
    private static final int GOAWAY_FIELDS_BYTES = 8;

    private final PeerProtection protection;
    private final Strangers strangers;
    private final HeldWrites held;
    private byte @Nullable [] othersNonce;

    AcceptorProof(PeerProtection protection, Strangers strangers, HeldWrites held, Runnable ended) {
        super(protection.secret().orElseThrow(), ended);
        this.protection = protection;
        this.strangers = strangers;
        this.held = held;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        beginWaiting(ctx);
        ctx.fireChannelActive();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (othersNonce != null) {
            if (in.readableBytes() >= PeerSecret.PROOF_BYTES) {
                onProof(ctx, in, othersNonce);
            }
        } else if (!isGreeting(in)) {
            onStranger(ctx, in);
        } else if (in.readableBytes() >= PeerSecret.GREETING_BYTES) {
            othersNonce = readGreeting(in);
            say(ctx, greeting());
        }
    }

    @Override
    void onSilence(ChannelHandlerContext ctx) {
        strangers.note(Strangers.Kind.NO_SECRET, ctx.channel().remoteAddress());
    }

    private void onProof(ChannelHandlerContext ctx, ByteBuf in, byte[] nonce) {
        var proof = read(in, PeerSecret.PROOF_BYTES);
        if (secret.isProof(proof, PeerSecret.Side.DIALLER, nonce, ownNonce)) {
            var own = secret.proof(PeerSecret.Side.ACCEPTOR, nonce, ownNonce);
            say(ctx, Unpooled.buffer(1 + own.length).writeByte(1).writeBytes(own));
            admit(ctx);
        } else {
            strangers.note(Strangers.Kind.ANOTHER_SECRET, ctx.channel().remoteAddress());
            end(ctx, in, Unpooled.wrappedBuffer(new byte[1]));
        }
    }

    /// Handles a client that does not start the handshake: a node without a secret, or not a node.
    private void onStranger(ChannelHandlerContext ctx, ByteBuf in) {
        if (protection.requiresSecret()) {
            strangers.note(Strangers.Kind.NO_SECRET, ctx.channel().remoteAddress());
            end(ctx, in, farewell(Strangers.NO_SECRET_GOAWAY));
        } else {
            Connections.markUnprotected(ctx.channel());
            admit(ctx);
        }
    }

    private void admit(ChannelHandlerContext ctx) {
        held.release(ctx.pipeline().context(held));
        ctx.pipeline().remove(this);
    }

    private static void end(ChannelHandlerContext ctx, ByteBuf in, ByteBuf lastWord) {
        in.skipBytes(in.readableBytes());
        ctx.writeAndFlush(lastWord).addListener(_ -> hangUp(ctx));
    }

    /// Builds an HTTP/2 SETTINGS frame and a GOAWAY frame. The client's calls fail with `reason`.
    private static ByteBuf farewell(String reason) {
        var text = reason.getBytes(StandardCharsets.UTF_8);
        return Unpooled.buffer()
                .writeMedium(0)
                .writeByte(HTTP2_SETTINGS)
                .writeByte(0)
                .writeInt(0)
                .writeMedium(GOAWAY_FIELDS_BYTES + text.length)
                .writeByte(HTTP2_GOAWAY)
                .writeByte(0)
                .writeInt(0)
                .writeLong(0)
                .writeBytes(text);
    }
}
