package io.moldau.broker.net;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.env.RareLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Precedes a listener's Netty acceptor. It closes new connections that exceed a limit of
/// [Admission] or the `connection_creation_rate` of their IP address.
final class AcceptHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(AcceptHandler.class);
    private static final RareLog TOO_OFTEN = new RareLog(LOGGER, Level.WARN);

    private static final long KEPT_MS_MAX = 1_000;
    private static final int KEPT_MAX = 1_000;

    private final Admission admission;
    private final ClientQuotas quotas;
    private final ListenerConfig listener;
    private Admission.Door door;
    private int kept;

    AcceptHandler(Admission admission, ClientQuotas quotas, ListenerConfig listener) {
        this.admission = admission;
        this.quotas = quotas;
        this.listener = listener;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        door = admission.door(ctx.channel(), listener);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var client = (Channel) message;
        long waitMs =
                client.remoteAddress() instanceof InetSocketAddress inet
                        ? quotas.connect(inet.getAddress())
                        : 0;
        if (waitMs > 0) {
            turnAway(ctx, client, waitMs);
        } else if (door.admit(client)) {
            ctx.fireChannelRead(client);
            long restMs = quotas.letIn(listener.name());
            if (restMs > 0) {
                door.rest(restMs);
            }
        } else {
            client.unsafe().closeForcibly();
        }
    }

    /// Closes the connection after a delay, without a response. A client that is rejected
    /// immediately would reconnect immediately.
    private void turnAway(ChannelHandlerContext ctx, Channel client, long waitMs) {
        TOO_OFTEN
                .event()
                .addKeyValue("client", client.remoteAddress())
                .log("rejected a connection: its IP address exceeds connection_creation_rate");
        if (kept >= KEPT_MAX) {
            client.unsafe().closeForcibly();
            return;
        }
        kept++;
        var _ =
                ctx.executor()
                        .schedule(
                                () -> {
                                    kept--;
                                    client.unsafe().closeForcibly();
                                },
                                Math.min(waitMs, KEPT_MS_MAX),
                                TimeUnit.MILLISECONDS);
    }
}
