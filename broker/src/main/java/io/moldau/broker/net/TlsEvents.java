package io.moldau.broker.net;

import io.moldau.env.RareLog;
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
import org.slf4j.event.Level;

/// Translates what happens to a connection's encryption into what [ConnectionHandler] knows: who is
/// there, no more input, closed.
@SuppressWarnings("FutureReturnValueIgnored") // Whether a close succeeds, nobody waits to hear.
final class TlsEvents extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(TlsEvents.class);
    private static final RareLog FAILURES = new RareLog(LOGGER, Level.WARN);

    private final String listener;
    private final SslHandler tls;
    private final Consumer<SSLSession> onAgreed;

    /// @param onAgreed told once, before anything that the client says
    TlsEvents(String listener, SslHandler tls, Consumer<SSLSession> onAgreed) {
        this.listener = listener;
        this.tls = tls;
        this.onAgreed = onAgreed;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        switch (event) {
            case SslHandshakeCompletionEvent handshake when handshake.isSuccess() ->
                    onAgreed.accept(tls.engine().getSession());
            case SslHandshakeCompletionEvent handshake -> failed(ctx, handshake.cause());
            case SslCloseCompletionEvent close when close.isSuccess() ->
                    ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            // Past SslHandler, which would wait for seconds to say goodbye to somebody who left.
            case ChannelInputShutdownEvent _ when !tls.handshakeFuture().isDone() ->
                    ctx.pipeline().firstContext().close();
            default -> ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException broken) {
            failed(ctx, broken);
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /// A handshake that fails is heard of twice, as an event and as an exception.
    private void failed(ChannelHandlerContext ctx, Throwable cause) {
        boolean leftSilently = cause instanceof ClosedChannelException;
        if (ctx.channel().isOpen() && !leftSilently) {
            var client = ctx.channel().remoteAddress();
            var reason = reason(cause);
            FAILURES.event(host(client) + listener + reason)
                    .addKeyValue("client", client)
                    .addKeyValue("listener", listener)
                    .addKeyValue("reason", reason)
                    .log("connection closed: no encryption could be agreed upon");
        }
        ctx.close();
    }

    private static String host(SocketAddress client) {
        return client instanceof InetSocketAddress inet ? inet.getHostString() : "";
    }

    /// Netty repeats what came in the clear, which may be a password.
    static String reason(Throwable cause) {
        return cause instanceof NotSslRecordException
                ? "the client does not speak TLS"
                : cause.getMessage();
    }
}
