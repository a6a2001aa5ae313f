package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.quota.ClientQuotas;
import io.netty.util.ResourceLeakDetector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// An [SocketServer] on a free loopback port, and its clients. Closing it asserts that every buffer
/// was released.
final class SocketServerFixture implements AutoCloseable {
    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    final SocketServer server;
    private final List<RawFrameClient> clients = new ArrayList<>();

    private SocketServerFixture(SocketServer server) {
        this.server = server;
    }

    static SocketServerFixture start(RequestHandler<?, ?>... handlers) {
        return start(config -> config, handlers);
    }

    static SocketServerFixture start(
            UnaryOperator<NetConfig> settings, RequestHandler<?, ?>... handlers) {
        var router = new RequestRouter(List.of(handlers));
        return new SocketServerFixture(
                SocketServer.bind(settings.apply(loopback()), router, ClientQuotas.none()));
    }

    static SocketServerFixture startOn(boolean epoll, RequestHandler<?, ?>... handlers) {
        var router = new RequestRouter(List.of(handlers));
        return new SocketServerFixture(
                SocketServer.bind(loopback(), router, ClientQuotas.none(), epoll));
    }

    static NetConfig loopback() {
        return NetConfig.of(List.of(new ListenerConfig("PLAINTEXT", "127.0.0.1", 0)));
    }

    int port() {
        return server.listeners().getFirst().port();
    }

    RawFrameClient client() {
        var client = RawFrameClient.connect(port());
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(RawFrameClient::close);
        await().untilAsserted(() -> {
            assertThat(server.connectionCount()).isZero();
            assertThat(server.queuedRequestBytes()).isZero();
            assertThat(server.pinnedBytes()).isZero();
        });
        server.close();
    }
}
