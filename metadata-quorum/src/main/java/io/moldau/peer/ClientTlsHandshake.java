package io.moldau.peer;

import io.grpc.Status;
import io.moldau.env.HostNames;
import io.moldau.env.HostPort;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;

/// The TLS handshake of an outbound connection. The handlers after it see the connection become
/// active only when the server has been verified.
final class ClientTlsHandshake extends PendingReadsHandler {
    private final PeerSslEngineFactory engines;
    private final HostPort address;
    private final Consumer<Throwable> failures;
    private final PendingReadsHandler encrypted = new PendingReadsHandler();

    ClientTlsHandshake(
            PeerSslEngineFactory engines, HostPort address, Consumer<Throwable> failures) {
        this.engines = engines;
        this.address = address;
        this.failures = failures;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.pipeline().addBefore(ctx.name(), null, encrypted);
        boolean byEngine = engines.verifiesHost() && !HostNames.hasUnderscore(address.host());
        TlsHandshakes.offLoop(
                ctx.channel(),
                () -> TlsHandshakes.handler(engines.client(address, byEngine)),
                tls -> handshake(ctx, tls),
                cause -> fail(ctx, cause));
    }

    private void handshake(ChannelHandlerContext ctx, SslHandler tls) {
        tls.handshakeFuture()
                .addListener(result -> {
                    if (result.isSuccess()) {
                        verify(ctx, tls);
                    } else {
                        fail(ctx, result.cause());
                    }
                });
        var encryptedContext = ctx.pipeline().context(encrypted);
        ctx.pipeline().addBefore(ctx.name(), null, tls);
        encrypted.release(encryptedContext);
    }

    private void verify(ChannelHandlerContext ctx, SslHandler tls) {
        try {
            if (engines.verifiesHost() && HostNames.hasUnderscore(address.host())) {
                HostNames.verify(address.host(), tls.engine().getSession());
            }
        } catch (SSLPeerUnverifiedException otherHost) {
            fail(ctx, otherHost);
            return;
        }
        ctx.fireChannelActive();
        release(ctx);
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof ClosedChannelException)) {
            failures.accept(cause);
        }
        ctx.fireExceptionCaught(
                Status.UNAVAILABLE
                        .withDescription(
                                PeerRejectionLog.TLS_FAILED + PeerRejectionLog.reason(cause))
                        .asRuntimeException());
        var _ = ctx.close();
    }

    /// The handshake's future reports the cause.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }
}
