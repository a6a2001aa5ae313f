package io.moldau.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Installs a [TlsAcceptor] on every accepted connection and limits concurrent handshakes.
@Sharable
final class TlsGate extends ChannelInboundHandlerAdapter {
    /// Each handshake costs milliseconds of processor time, which would delay heartbeats.
    private static final int UNPROVED_MAX = 100;

    private final PeerProtection protection;
    private final Strangers strangers;
    private final Unproved unproved = new Unproved(UNPROVED_MAX);

    TlsGate(PeerProtection protection) {
        this.protection = protection;
        this.strangers = new Strangers(protection.hint());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var accepted = (Channel) message;
        unproved.add(accepted);
        accepted.closeFuture().addListener(_ -> unproved.remove(accepted));
        new TlsAcceptor(accepted, protection, strangers, () -> unproved.remove(accepted)).install();
        ctx.fireChannelRead(message);
    }
}
