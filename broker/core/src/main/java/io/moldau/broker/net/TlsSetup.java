package io.moldau.broker.net;

import io.moldau.broker.api.LoginFailure;
import io.moldau.broker.security.ListenerTls;
import io.moldau.env.RepetitionLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds TLS at the head of a new connection's pipeline, and acts as a placeholder until the SSL
/// engine exists.
///
/// The socket is not read during that time, except that Netty drains it when the client shuts down
/// its output. Those bytes are not decrypted and must not be handled as requests.
final class TlsSetup extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(TlsSetup.class);

    /// The expected time of the event loop for a handshake, without its delegated tasks.
    private static final long HANDSHAKE_NANOS = 250_000;

    private final Channel channel;
    private final ConnectionHandler handler;
    private final Executor handshakeExecutor;

    private TlsSetup(Channel channel, ConnectionHandler handler, Executor handshakeExecutor) {
        this.channel = channel;
        this.handler = handler;
        this.handshakeExecutor = handshakeExecutor;
    }

    /// Must run on the channel's event loop, before anything is read.
    ///
    /// @param handshakeExecutor runs the tasks of handshakes that involve no plug-in
    static void begin(
            Channel channel,
            ListenerTls tls,
            ConnectionHandler handler,
            Executor handshakeExecutor) {
        var setup =
                new TlsSetup(channel, handler, tls.handshakeExecutor().orElse(handshakeExecutor));
        channel.pipeline().addFirst(setup);
        channel.config().setAutoRead(false);
        var _ =
                tls.engine((InetSocketAddress) channel.remoteAddress())
                        .whenComplete((engine, failure) ->
                                handler.work().offerTurn(() -> setup.onEngine(engine, failure)));
    }

    private void onEngine(@Nullable SSLEngine engine, @Nullable Throwable failure) {
        if (engine == null) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "closing the connection: the SSL engine factory returned no engine")
                    .addKeyValue("client", channel.remoteAddress())
                    .addKeyValue("listener", handler.listener())
                    .setCause(failure)
                    .log();
            var _ = channel.close();
        } else if (channel.isOpen()) {
            var tlsHandler = new TlsHandler(engine, handshakeExecutor, handler.work());
            var _ =
                    tlsHandler
                            .handshakeFuture()
                            .addListener(done -> onHandshakeEnded(done.cause()));
            channel.pipeline()
                    .addFirst(
                            tlsHandler,
                            new TlsEvents(handler.listener(), tlsHandler, handler::onTlsHandshake))
                    .remove(this);
            var _ = handler.work().spend(HANDSHAKE_NANOS);
            channel.config().setAutoRead(true);
        }
    }

    /// A client that only connects and disconnects, such as a probe, has not tried to log in.
    private void onHandshakeEnded(@Nullable Throwable failure) {
        if (failure instanceof SSLException) {
            handler.onLoginFailed(LoginFailure.TLS_HANDSHAKE);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        var _ = context.close();
    }
}
