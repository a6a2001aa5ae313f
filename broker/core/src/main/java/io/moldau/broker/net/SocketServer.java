package io.moldau.broker.net;

import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.SystemError;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Runs all client listeners of a node. Their connections run on event loops that the caller owns,
/// which are the node's shards. A listener can have its own instead, and so do the TLS listeners of
/// a node that also has one without TLS.
@SuppressWarnings("FutureReturnValueIgnored") // The results of callbacks and timers are unused.
public final class SocketServer implements AutoCloseable {
    /// The most bytes that a socket accepts beyond those that it can send now. Without a limit, the
    /// node would encrypt several MB for each client that has paused. `sendfile` copies nothing, so
    /// a connection without TLS has a larger [SendWindow].
    private static final long UNSENT_TLS_BYTES_MAX = 128 * 1024;

    /// Each thread needs four of the reserved file descriptors.
    private static final int TLS_THREADS_MAX = 16;

    private static final long MONITOR_INTERVAL_MS = 1_000;
    private static final long HANDSHAKE_IDLE_SECONDS = 60;

    /// A pool's caches are trimmed while it has more than this fraction of the direct memory.
    private static final int TRIMMED_POOL_DIVISOR = 16;

    /// How long [#close()] waits for in-flight requests.
    private static final long CLOSE_MS_MAX = 3_000;

    private final NetConfig config;
    private final RequestDecoder decoder;
    private final SharedResources resources;
    private final ConnectionMonitor monitor;
    private final RevocationMonitor revocations;
    private final ClosedClients closedClients = new ClosedClients();
    private final ConnectionQuotas connectionQuotas;
    private final ClientQuotas quotas;
    private final Auditor auditor;
    private final RequestTimes times = new RequestTimes();
    private final boolean epoll;
    private final IoHandlerFactory io;
    private final IoEventLoopGroup loops;

    /// The event loops that are not the caller's, by the name of their threads.
    private final Map<String, Shards> listenerShards = new ConcurrentHashMap<>();

    /// A dedicated acceptor thread, so that new connections do not wait in the short listen backlog
    /// while the event loops are busy.
    private final MultiThreadIoEventLoopGroup acceptor;

    private final AcceptedConnections accepted;
    private final PooledByteBufAllocator allocator;

    /// Runs TLS handshake tasks off the event loops. A key exchange takes about a thousand times as
    /// long as a request and would delay the loop's other connections.
    private final ExecutorService handshakeExecutor;

    private final Map<Channel, ConnectionHandler> connections;
    private final List<Channel> servers = new ArrayList<>();
    private final List<BoundListener> listeners = new ArrayList<>();
    private volatile boolean suspended;
    private volatile boolean eventLoopsBlocked;

    private SocketServer(
            NetConfig config,
            IoEventLoopGroup loops,
            OpenConnections open,
            RequestRouter router,
            ClientQuotas quotas,
            Auditor auditor) {
        this.quotas = quotas;
        this.auditor = auditor;
        this.config = config;
        this.epoll = loops.isIoType(EpollIoHandler.class);
        this.decoder = new RequestDecoder(router, config.requestLimits());
        this.connections = open.handlers;
        this.resources = open.resources;
        this.allocator = open.allocator;
        this.monitor = open.monitor;
        this.revocations = new RevocationMonitor(connections.values());
        this.connectionQuotas = new ConnectionQuotas(ConnectionLimits.of(config));
        this.io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.loops = loops;
        this.acceptor =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("accept", true), io);
        this.accepted = new AcceptedConnections(acceptor);
        this.handshakeExecutor = DaemonThreads.computePool("tls", HANDSHAKE_IDLE_SECONDS);
    }

    /// Binds all listeners. Connections wait in the listen backlog until [#startAccepting()].
    ///
    /// @throws BindFailedException if a listener cannot be bound; all others are closed again
    public static SocketServer bind(
            NetConfig config,
            IoEventLoopGroup loops,
            OpenConnections open,
            RequestRouter router,
            ClientQuotas quotas,
            Auditor auditor) {
        var server = new SocketServer(config, loops, open, router, quotas, auditor);
        try {
            config.listeners().forEach(server::listen);
        } catch (BindFailedException e) {
            server.close();
            throw e;
        }
        if (config.listeners().stream()
                .anyMatch(each -> each.security().get().protocol() != SecurityProtocol.PLAINTEXT)) {
            server.revocations.start();
        }
        server.acceptor.scheduleWithFixedDelay(
                () -> {
                    server.monitor.check(System.nanoTime());
                    server.trimBufferCaches();
                },
                MONITOR_INTERVAL_MS,
                MONITOR_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        return server;
    }

    /// May be called from any thread, and repeatedly.
    public void startAccepting() {
        connectionQuotas.startAccepting();
    }

    private void listen(ListenerConfig listener) {
        var bootstrap =
                new ServerBootstrap()
                        .group(acceptor, loopsOf(listener))
                        .channel(serverChannel())
                        .option(ChannelOption.SO_BACKLOG, config.backlog())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.AUTO_READ, false)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ServerChannelRecvByteBufAllocator())
                        .childOption(ChannelOption.ALLOCATOR, allocator)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(initializer(listener.security()));
        if (config.receiveBufferBytes() > 0) {
            // Set on the server socket, because the TCP window scale is negotiated before the
            // accept.
            bootstrap.option(ChannelOption.SO_RCVBUF, config.receiveBufferBytes());
        }
        if (config.sendBufferBytes() > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, config.sendBufferBytes());
        }
        if (epoll) {
            bootstrap.childOption(
                    EpollChannelOption.TCP_NOTSENT_LOWAT,
                    isTls(listener) ? UNSENT_TLS_BYTES_MAX : SendWindow.INITIAL_BYTES);
        }
        var address =
                listener.host().isEmpty()
                        ? new InetSocketAddress(listener.port())
                        : new InetSocketAddress(listener.host(), listener.port());
        var bound = bind(bootstrap, listener, address);
        if (!bound.isSuccess()) {
            throw bindFailed(listener, address, bound.cause());
        }
        servers.add(bound.channel());
        int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        listeners.add(new BoundListener(listener.name(), listener.host(), port));
        if (listener.host().equalsIgnoreCase("localhost")) {
            bindOtherLoopback(bootstrap, listener, address.getAddress(), port);
        }
    }

    /// Clients differ in the IP version that they try first for `localhost`, and some give up if
    /// that connection is refused. The machine may lack one of the versions.
    private void bindOtherLoopback(
            ServerBootstrap bootstrap, ListenerConfig listener, InetAddress first, int port) {
        var other = InetAddress.ofLiteral(first instanceof Inet6Address ? "127.0.0.1" : "::1");
        var address = new InetSocketAddress(other, port);
        var bound = bind(bootstrap, listener, address);
        if (bound.isSuccess()) {
            servers.add(bound.channel());
        } else if (isInUse(bound.cause()) && listener.port() != 0) {
            throw bindFailed(listener, address, bound.cause());
        }
    }

    private ChannelFuture bind(
            ServerBootstrap bootstrap, ListenerConfig listener, InetSocketAddress address) {
        var handler =
                new AcceptHandler(
                        connectionQuotas,
                        quotas,
                        listener,
                        accepted,
                        () -> suspended || eventLoopsBlocked);
        return bootstrap.clone().handler(handler).bind(address).awaitUninterruptibly();
    }

    private IoEventLoopGroup loopsOf(ListenerConfig listener) {
        if (listener.networkThreads() > 0) {
            return separateLoops("net-" + listener.name(), listener.networkThreads());
        }
        // Handshakes and encryption can use up a thread's share of the processors, after which it
        // waits for a core however short its turns are.
        if (isTls(listener) && !config.listeners().stream().allMatch(SocketServer::isTls)) {
            return separateLoops("net-tls", Math.min(config.networkThreads(), TLS_THREADS_MAX));
        }
        return loops;
    }

    private static boolean isTls(ListenerConfig listener) {
        return listener.security().get().tls().isPresent();
    }

    private IoEventLoopGroup separateLoops(String name, int count) {
        return listenerShards
                .computeIfAbsent(name, _ -> Shards.start(count, name, Clock.system()))
                .eventLoops();
    }

    /// Returns the sum of the busy times of the event loops that are not the caller's.
    public long separateBusyNanos() {
        return listenerShards.values().stream()
                .flatMap(shards -> shards.all().stream())
                .mapToLong(Shard::busyNanos)
                .sum();
    }

    private static BindFailedException bindFailed(
            ListenerConfig listener, InetSocketAddress address, Throwable cause) {
        String prefix =
                "Listener %s cannot bind %s".formatted(listener.name(), listener.hostAndPort());
        if (address.isUnresolved()) {
            return new BindFailedException(
                    prefix + ": unknown host name; correct it in 'listeners'.", cause);
        }
        if (isInUse(cause)) {
            var owner = PortOwner.of(listener.port()).map(" by "::concat).orElse("");
            return new BindFailedException(
                    prefix
                            + ": the port is in use"
                            + owner
                            + "; stop that process or choose another port in 'listeners'.",
                    cause);
        }
        return new BindFailedException(
                prefix + ": " + cause.getMessage() + "; correct the address in 'listeners'.",
                cause);
    }

    private static boolean isInUse(Throwable cause) {
        return cause instanceof NativeIoException nativeError
                ? -nativeError.expectedErr() == SystemError.ADDRESS_IN_USE.number()
                : SystemError.of(cause).equals(Optional.of(SystemError.ADDRESS_IN_USE));
    }

    private Class<? extends ServerChannel> serverChannel() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    private ChannelInitializer<Channel> initializer(Supplier<ListenerSecurity> securitySupplier) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                var security = securitySupplier.get();
                var handler =
                        new ConnectionHandler(security, channel, decoder, resources, config)
                                .withQuotas(quotas)
                                .withAuditor(auditor)
                                .withRequestTimes(times);
                connections.put(channel, handler);
                channel.attr(ConnectionQuotas.CONNECTION_FINISHED).set(handler.finished());
                handler.finished().thenRun(() -> onFinished(channel, handler));
                channel.pipeline().addLast(handler);
                var inputEnded = channel.attr(ConnectionQuotas.INPUT_ENDED).get();
                handler.onInputEnded(() -> inputEnded.complete(null));
                security.tls()
                        .ifPresent(tls -> TlsSetup.begin(channel, tls, handler, handshakeExecutor));
            }
        };
    }

    /// The buffers that a thread has cached during a burst keep their whole chunks of the pool
    /// allocated, and a thread drops them only after thousands of further allocations.
    private void trimBufferCaches() {
        var groups =
                Stream.concat(
                                Stream.of(loops),
                                listenerShards.values().stream().map(Shards::eventLoops))
                        .toList();
        for (var pool : List.of(allocator, PooledByteBufAllocator.DEFAULT)) {
            if (pool.metric().usedDirectMemory()
                    > NetConfig.directBytesMax() / TRIMMED_POOL_DIVISOR) {
                groups.forEach(
                        group -> group.forEach(loop -> loop.execute(pool::trimCurrentThreadCache)));
            }
        }
    }

    private void onFinished(Channel channel, ConnectionHandler handler) {
        connections.remove(channel);
        handler.client("").ifPresent(closedClients::add);
    }

    /// Ends the connections on which a request that may involve a partition has been in progress
    /// for `ms`. Does not block.
    public void disconnectClientsWaitingFor(long ms) {
        connections.forEach((channel, handler) ->
                channel.eventLoop().execute(() -> handler.closeIfWaitingFor(ms)));
    }

    /// Ends the connections whose credentials are no longer valid. Does not block.
    public void disconnectRevokedClients() {
        revocations.checkNow();
    }

    /// Ends all client connections, and closes new ones at once until [#resume()].
    public void suspend() {
        suspended = true;
        accepted.disconnectAll();
    }

    public void resume() {
        suspended = false;
    }

    /// Like [#suspend()] and [#resume()], but independent of them. A single thread calls this.
    public void setEventLoopsBlocked(boolean areBlocked) {
        boolean wereBlocked = eventLoopsBlocked;
        eventLoopsBlocked = areBlocked;
        if (areBlocked && !wereBlocked) {
            accepted.disconnectAll();
        }
    }

    /// Returns the listeners in configuration order, with their bound ports.
    public List<BoundListener> listeners() {
        return List.copyOf(listeners);
    }

    /// Returns a snapshot of the open connections.
    public List<ConnectedClient> clients() {
        var clients = new ArrayList<ConnectedClient>();
        connections.forEach((channel, handler) ->
                handler.client(channel.id().asShortText()).ifPresent(clients::add));
        return clients;
    }

    /// Returns a snapshot of the open connections that have fetched.
    public List<FetchingClient> fetchingClients() {
        return connections.values().stream()
                .flatMap(handler -> handler.fetching().stream())
                .toList();
    }

    /// Returns the totals of the clients that most recently closed connections. Each has an id of
    /// its own, and the address of its last connection.
    public List<ConnectedClient> closedClients() {
        return closedClients.snapshot();
    }

    /// Returns the number of connections whose next request waits for memory.
    public int connectionsWaitingForMemory() {
        return resources.requests().waiters() + resources.responses().waiters(System.nanoTime());
    }

    /// Returns how many requests were still unanswered long after their own deadlines.
    public long overdueRequests() {
        return monitor.overdueRequests();
    }

    /// Returns the number of connections by listener name.
    public Map<String, Integer> connectionsByListener() {
        return connectionQuotas.connectionsByListener();
    }

    /// Returns the request latency metrics.
    public RequestTimes requestTimes() {
        return times;
    }

    /// Returns the current `max.connections.per.ip` of an address, or its override.
    public int connectionsMaxOf(InetAddress address) {
        return connectionQuotas.limitOf(address);
    }

    /// Applies the connection limits of `changed`, and none of its other values. Does not block.
    public void setConnectionLimits(NetConfig changed) {
        connectionQuotas.setLimits(ConnectionLimits.of(changed));
    }

    /// Returns the node's connection limit.
    public int connectionsMax() {
        return connectionQuotas.connectionsMax();
    }

    public int connectionCount() {
        return connectionQuotas.connections();
    }

    /// Returns the bytes that in-flight requests hold.
    public long queuedRequestBytes() {
        return resources.requests().usedBytes();
    }

    public long queuedRequestBytesMax() {
        return config.queuedRequestBytesMax();
    }

    /// Closes the listeners and ends all connections, without waiting for their event loops.
    public void closeAbruptly() {
        revocations.close();
        if (!acceptor.isShuttingDown()) {
            servers.forEach(server -> server.close().awaitUninterruptibly());
            accepted.disconnectAll().join();
        }
    }

    /// Stops accepting, waits a few seconds at most for received requests to complete and their
    /// responses to be sent, and then closes all connections.
    @Override
    public void close() {
        servers.forEach(server -> server.close().awaitUninterruptibly());
        connections.forEach((channel, handler) -> channel.eventLoop().execute(handler::stop));
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MS_MAX);
        var finished =
                CompletableFuture.allOf(
                        connections.values().stream()
                                .map(ConnectionHandler::finished)
                                .toArray(CompletableFuture[]::new));
        finished.completeOnTimeout(null, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
        connections.keySet().forEach(channel -> channel.close().awaitUninterruptibly());
        acceptor.shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();

        listenerShards.values().forEach(Shards::close);
        handshakeExecutor.shutdown();
        revocations.close();
    }

    public Optional<InetAddress> addressWithMostConnections() {
        return connectionQuotas.addressWithMostConnections();
    }
}
