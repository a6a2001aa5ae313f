package io.moldau.peer;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The parts of a TLS handshake that both ends share. TLS runs below gRPC, which sees a plaintext
/// connection: gRPC's own TLS cannot be optional, and accepts neither Kafka's engine factories nor
/// host names with an underscore.
final class TlsHandshakes {
    static final long HANDSHAKE_TIMEOUT_MS = 10_000;

    private static final Logger LOGGER = LoggerFactory.getLogger(TlsHandshakes.class);
    private static final Executor BLOCKING = PeerTransport.handlers("peer-tls");

    private TlsHandshakes() {}

    static SslHandler handler(SSLEngine engine) {
        // Released versions use gRPC's TLS, which requires ALPN.
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        var handler = new HeapSslHandler(engine, BLOCKING);
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        return handler;
    }

    /// Runs `step` off the event loop, then one of the callbacks on it if `channel` is still open.
    @SuppressWarnings("CatchingUnchecked") // Any failure of a plug-in rejects the connection.
    static <T> void offLoop(
            Channel channel, Callable<T> step, Consumer<T> done, Consumer<Throwable> failed) {
        BLOCKING.execute(() -> {
            try {
                T result = step.call();
                resume(channel, () -> done.accept(result));
            } catch (Exception | LinkageError failure) {
                resume(channel, () -> failed.accept(failure));
            }
        });
    }

    private static void resume(Channel channel, Runnable callback) {
        try {
            channel.eventLoop()
                    .execute(() -> {
                        if (channel.isActive()) {
                            callback.run();
                        }
                    });
        } catch (RejectedExecutionException stopped) {
            LOGGER.atDebug().setCause(stopped).log("the node stopped during a TLS handshake");
        }
    }
}
