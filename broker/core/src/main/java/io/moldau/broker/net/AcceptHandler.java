package io.moldau.broker.net;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.env.RepetitionLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Precedes a listener's Netty acceptor. It closes new connections that exceed a limit of
/// [ConnectionQuotas] or the `connection_creation_rate` of their IP address.
final class AcceptHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(AcceptHandler.class);

    private static final long CLOSE_DELAY_MS_MAX = 1_000;
    private static final int DELAYED_CLOSES_MAX = 1_000;

    private final ConnectionQuotas connectionQuotas;
    private final ClientQuotas quotas;
    private final ListenerConfig listener;
    private final AcceptedConnections accepted;
    private final BooleanSupplier isRefusing;
    private ConnectionQuotas.ListenerQuota listenerQuota;
    private int delayedCloses;

    AcceptHandler(
            ConnectionQuotas connectionQuotas,
            ClientQuotas quotas,
            ListenerConfig listener,
            AcceptedConnections accepted,
            BooleanSupplier isRefusing) {
        this.isRefusing = isRefusing;
        this.accepted = accepted;
        this.connectionQuotas = connectionQuotas;
        this.quotas = quotas;
        this.listener = listener;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        listenerQuota = connectionQuotas.addListener(ctx.channel(), listener);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var client = (Channel) message;
        if (isRefusing.getAsBoolean()) {
            client.unsafe().closeForcibly();
            return;
        }
        long throttleMs =
                client.remoteAddress() instanceof InetSocketAddress inet
                        ? quotas.tryRecordIpConnection(inet.getAddress())
                        : 0;
        if (throttleMs > 0) {
            closeAfterDelay(ctx, client, throttleMs);
        } else if (listenerQuota.tryAcquire(client)) {
            ctx.fireChannelRead(client);
            accepted.add(client);
            long acceptDelayMs = quotas.recordAcceptedConnection(listener.name());
            if (acceptDelayMs > 0) {
                listenerQuota.throttle(acceptDelayMs);
            }
        } else {
            client.unsafe().closeForcibly();
        }
    }

    /// Closes the connection after a delay, without a response. A client that is rejected
    /// immediately would reconnect immediately.
    private void closeAfterDelay(ChannelHandlerContext ctx, Channel client, long throttleMs) {
        RepetitionLimiter.atWarn(
                        LOGGER,
                        "rejected a connection: its IP address exceeds connection_creation_rate")
                .addKeyValue("client", client.remoteAddress())
                .log();
        if (delayedCloses >= DELAYED_CLOSES_MAX) {
            client.unsafe().closeForcibly();
            return;
        }
        delayedCloses++;
        var _ =
                ctx.executor()
                        .schedule(
                                () -> {
                                    delayedCloses--;
                                    client.unsafe().closeForcibly();
                                },
                                Math.min(throttleMs, CLOSE_DELAY_MS_MAX),
                                TimeUnit.MILLISECONDS);
    }
}
