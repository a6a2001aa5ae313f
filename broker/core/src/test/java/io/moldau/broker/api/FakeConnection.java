package io.moldau.broker.api;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// A connection from `127.0.0.1:50000` to port 9092 of the listener `PLAINTEXT`.
public final class FakeConnection implements ClientConnection {
    private final KafkaPrincipal principal;

    public FakeConnection() {
        this(KafkaPrincipal.ANONYMOUS);
    }

    public FakeConnection(KafkaPrincipal principal) {
        this.principal = principal;
    }

    /// Returns a request context with the client id `client` on a new connection.
    public static RequestContext context(ApiKeys key, int version) {
        return new RequestContext(key, (short) version, 1, "client", new FakeConnection());
    }

    @Override
    public KafkaPrincipal principal() {
        return principal;
    }

    @Override
    public String listener() {
        return "PLAINTEXT";
    }

    @Override
    public InetSocketAddress clientAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
    }

    @Override
    public InetSocketAddress localAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 9_092);
    }

    @Override
    public Executor eventLoop() {
        return Runnable::run;
    }

    @Override
    public Runnable schedule(long delayMs, Runnable task) {
        return () -> {};
    }

    @Override
    public void clientSoftware(String name, String version) {}

    @Override
    public String clientSoftwareName() {
        return "test";
    }

    @Override
    public Runnable onEnd(Runnable task) {
        return () -> {};
    }

    @Override
    public void close() {}
}
