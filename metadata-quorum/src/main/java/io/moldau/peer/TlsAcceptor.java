package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// The TLS handshake of an accepted connection. No byte passes in either direction until the client
/// has been authorized as a node.
///
/// ```
/// socket | encrypted | SslHandler | decrypted | writes | gRPC
/// ```
final class TlsAcceptor {
    private static final byte HANDSHAKE_RECORD = 22;

    private final Channel channel;
    private final InetSocketAddress from;
    private final PeerEngines engines;
    private final PeerProtection protection;
    private final Strangers strangers;
    private final Runnable accepted;
    private final Encrypted encrypted = new Encrypted();
    private final HeldReads decrypted = new Decrypted();
    private final HeldWrites writes = new HeldWrites();
    private @Nullable Future<?> deadline;

    /// @param accepted runs when the connection has been accepted
    TlsAcceptor(
            Channel channel, PeerProtection protection, Strangers strangers, Runnable accepted) {
        this.channel = channel;
        this.from = (InetSocketAddress) channel.remoteAddress();
        this.engines = protection.tls().orElseThrow();
        this.protection = protection;
        this.strangers = strangers;
        this.accepted = accepted;
    }

    void install() {
        channel.pipeline().addLast(encrypted, decrypted, writes);
        channel.closeFuture().addListener(_ -> cancelDeadline());
    }

    private final class Encrypted extends HeldReads {
        private boolean decided;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            // Longer than the handshake's own timeout, which logs its reason.
            long timeoutMs = 2 * TlsSteps.HANDSHAKE_TIMEOUT_MS;
            deadline = ctx.executor().schedule(() -> close(), timeoutMs, TimeUnit.MILLISECONDS);
            ctx.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            var bytes = (ByteBuf) message;
            boolean first = !decided && bytes.isReadable();
            boolean plain = first && bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD;
            decided |= first;
            super.channelRead(ctx, message);
            if (plain && protection.acceptsPlain()) {
                Connections.markUnprotected(channel);
                accept();
                release(ctx);
            } else if (first) {
                TlsSteps.offLoop(
                        channel,
                        () -> TlsSteps.handler(engines.server()),
                        tls -> handshake(ctx, tls),
                        TlsAcceptor.this::reject);
            }
        }
    }

    private final class Decrypted extends HeldReads {
        /// The handshake's future reports the cause.
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            close();
        }
    }

    private void handshake(ChannelHandlerContext ctx, SslHandler tls) {
        tls.handshakeFuture()
                .addListener(result -> {
                    if (result.isSuccess()) {
                        authorize(tls.engine());
                    } else if (!(result.cause() instanceof ClosedChannelException)) {
                        strangers.note(result.cause(), from);
                    }
                });
        channel.pipeline().addAfter(ctx.name(), null, tls);
        encrypted.release(ctx);
    }

    private void authorize(SSLEngine engine) {
        var session = engine.getSession();
        TlsSteps.offLoop(
                channel,
                () -> {
                    engines.authorize(session, from.getAddress());
                    return session;
                },
                _ -> accept(),
                this::reject);
    }

    private void accept() {
        cancelDeadline();
        accepted.run();
        var pipeline = channel.pipeline();
        var reads = pipeline.context(decrypted);
        writes.release(pipeline.context(writes));
        decrypted.release(reads);
    }

    private void reject(Throwable cause) {
        strangers.note(cause, from);
        close();
    }

    /// Bypasses gRPC, whose graceful close waits for writes that are held.
    private void close() {
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
