package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ResourceLeakDetector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;

/// An [SocketServer] on a free loopback port, and its clients. Closing it asserts that every buffer
/// was released.
final class SocketServerFixture implements AutoCloseable {
    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    final SocketServer server;
    final OpenConnections connections;
    private final List<RawFrameClient> clients = new ArrayList<>();

    private final IoEventLoopGroup loops;
    final MemoryBudget memory = MemoryBudget.of(96 << 20, 48 << 20, 512 << 20);
    final Shards shards = Shards.start(1, "test-net", Clock.system());

    private SocketServerFixture(
            NetConfig config,
            boolean epoll,
            ClientQuotas quotas,
            RequestHandler<?, ?>... handlers) {
        loops =
                epoll
                        ? shards.eventLoops()
                        : new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        connections = new OpenConnections(config, memory, shards.of(0).workers());
        try {
            server =
                    SocketServer.bind(
                            config,
                            loops,
                            connections,
                            new RequestRouter(List.of(handlers)),
                            quotas,
                            Auditor.NONE);
            server.startAccepting();
        } catch (BindFailedException e) {
            shutDownLoops();
            throw e;
        }
    }

    private void shutDownLoops() {
        shards.close();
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
        return NetConfigs.of(List.of(NetConfigs.plaintext("PLAINTEXT", "127.0.0.1", 0)));
    }

    long responseBytes() {
        return memory.account(MemoryUse.RESPONSES).usedBytes();
    }

    /// Returns the bytes of direct memory in use, excluding free pooled memory.
    long pinnedBytes() {
        return connections.allocator.pinnedDirectMemory();
    }

    /// Counts the connections whose sockets accept no more bytes.
    long blockedConnections() {
        return connections.handlers.values().stream()
                .filter(each -> each.responseMemory().isStalledSince(System.nanoTime()))
                .count();
    }

    int port() {
        return server.listeners().getFirst().port();
    }

    RawFrameClient client() {
        return client(SocketFactory.getDefault());
    }

    RawFrameClient client(SocketFactory sockets) {
        var client = RawFrameClient.connectWith(sockets, port());
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(RawFrameClient::close);
        await().untilAsserted(() -> {
            assertThat(server.connectionCount()).isZero();
            assertThat(server.queuedRequestBytes()).isZero();
            assertThat(responseBytes()).isZero();
            assertThat(pinnedBytes()).isZero();
        });
        server.close();
        shutDownLoops();
    }
}
