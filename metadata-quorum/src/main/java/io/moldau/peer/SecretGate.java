package io.moldau.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Installs an [AcceptorProof] on every accepted connection and limits the number of
/// unauthenticated connections.
@Sharable
final class SecretGate extends ChannelInboundHandlerAdapter {
    private static final int UNPROVED_MAX = 500;

    private final PeerProtection protection;
    private final Strangers strangers;
    private final Unproved unproved = new Unproved(UNPROVED_MAX);

    SecretGate(PeerProtection protection) {
        this.protection = protection;
        this.strangers = new Strangers(protection.hint());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var accepted = (Channel) message;
        unproved.add(accepted);
        var held = new HeldWrites();
        var proof = new AcceptorProof(protection, strangers, held, () -> unproved.remove(accepted));
        accepted.pipeline().addLast(proof, held);
        ctx.fireChannelRead(message);
    }
}
