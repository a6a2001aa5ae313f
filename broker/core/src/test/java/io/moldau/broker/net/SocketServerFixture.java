package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.quota.ClientQuotas;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// An [SocketServer] on a free loopback port, and its clients. Closing it asserts that every buffer
/// was released.
final class SocketServerFixture implements AutoCloseable {
    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    final SocketServer server;
    private final List<RawFrameClient> clients = new ArrayList<>();

    private final IoEventLoopGroup loops;

    private SocketServerFixture(
            NetConfig config,
            boolean epoll,
            ClientQuotas quotas,
            RequestHandler<?, ?>... handlers) {
        loops =
                new MultiThreadIoEventLoopGroup(
                        config.networkThreads(),
                        new DefaultThreadFactory("test-net", true),
                        epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        try {
            server =
                    SocketServer.bind(
                            config,
                            loops,
                            new RequestRouter(List.of(handlers)),
                            quotas,
                            Auditor.NONE);
        } catch (BindFailedException e) {
            shutDownLoops();
            throw e;
        }
    }

    private void shutDownLoops() {
        loops.shutdownGracefully(0, 3, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    static SocketServerFixture start(ClientQuotas quotas, RequestHandler<?, ?>... handlers) {
        return new SocketServerFixture(loopback(), Epoll.isAvailable(), quotas, handlers);
    }

    static SocketServerFixture start(RequestHandler<?, ?>... handlers) {
        return start(config -> config, handlers);
    }

    static SocketServerFixture start(
            UnaryOperator<NetConfig> settings, RequestHandler<?, ?>... handlers) {

        return new SocketServerFixture(
                settings.apply(loopback()), Epoll.isAvailable(), ClientQuotas.none(), handlers);
    }

    static SocketServerFixture startOn(boolean epoll, RequestHandler<?, ?>... handlers) {

        return new SocketServerFixture(loopback(), epoll, ClientQuotas.none(), handlers);
    }

    static NetConfig loopback() {
        return NetConfigs.of(List.of(new ListenerConfig("PLAINTEXT", "127.0.0.1", 0)));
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
        shutDownLoops();
    }
}
