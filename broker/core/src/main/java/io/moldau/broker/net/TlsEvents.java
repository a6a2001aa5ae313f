package io.moldau.broker.net;

import io.moldau.env.RepetitionLimiter;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Translates TLS events for [ConnectionHandler] into a completed handshake, the end of input or a
/// closed connection.
@SuppressWarnings("FutureReturnValueIgnored") // The result of a close is unused.
final class TlsEvents extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(TlsEvents.class);

    private final String listener;
    private final SslHandler tls;
    private final Consumer<SSLSession> onHandshake;

    /// @param onHandshake called once when the handshake succeeds, before the first request is read
    TlsEvents(String listener, SslHandler tls, Consumer<SSLSession> onHandshake) {
        this.listener = listener;
        this.tls = tls;
        this.onHandshake = onHandshake;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        switch (event) {
            case SslHandshakeCompletionEvent handshake when handshake.isSuccess() ->
                    onHandshake.accept(tls.engine().getSession());
            case SslHandshakeCompletionEvent handshake -> onFailure(ctx, handshake.cause());
            case SslCloseCompletionEvent close when close.isSuccess() ->
                    ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            // Bypass SslHandler, which would wait for seconds to send close_notify to a client that
            // has disconnected.
            case ChannelInputShutdownEvent _ when !tls.handshakeFuture().isDone() ->
                    ctx.pipeline().firstContext().close();
            default -> ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException
                && cause.getCause() instanceof SSLException sslException) {
            onFailure(ctx, sslException);
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /// Logs a failure and closes the connection. A failed handshake is reported twice, as an event
    /// and as an exception, but is logged once.
    private void onFailure(ChannelHandlerContext ctx, Throwable cause) {
        boolean disconnected = cause instanceof ClosedChannelException;
        if (ctx.channel().isOpen() && !disconnected) {
            var client = ctx.channel().remoteAddress();
            var reason = reason(cause);
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "closing the connection: TLS handshake or decryption failed",
                            host(client) + listener + reason)
                    .addKeyValue("client", client)
                    .addKeyValue("listener", listener)
                    .addKeyValue("reason", reason)
                    .log();
        }
        ctx.close();
    }

    private static String host(SocketAddress client) {
        return client instanceof InetSocketAddress inet ? inet.getHostString() : "";
    }

    /// Returns the reason to log. Netty's message for non-TLS input contains the received bytes,
    /// which may include a password.
    static String reason(Throwable cause) {
        return cause instanceof NotSslRecordException
                ? "the client does not speak TLS"
                : cause.getMessage();
    }
}
