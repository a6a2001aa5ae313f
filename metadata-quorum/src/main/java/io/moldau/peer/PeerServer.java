package io.moldau.peer;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.moldau.env.FailureCauses;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The server on the inter-node port: gRPC services, and two services for [FrameConnection]s.
/// Services may be added while it runs; calls to a gRPC service that has not been added yet fail
/// with UNIMPLEMENTED.
public final class PeerServer implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_MS = 500;

    /// Closes the connection and the streams of a node that has disappeared without closing them.
    /// gRPC's default is two hours. A live node sends its own pings more often than this.
    private static final long KEEP_ALIVE_MS = 15_000;

    private static final long KEEP_ALIVE_TIMEOUT_MS = 5_000;

    private final PeerServices services = new PeerServices();
    private final Map<String, Executor> serviceExecutors = new ConcurrentHashMap<>();
    private final ExecutorService platformThreads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("peer-disk-handler").daemon(true).factory());
    private final EventLoopGroup eventLoop = PeerTransport.eventLoop("peer-server");
    private final AcceptedConnections connections = new AcceptedConnections();
    private final PeerProtection protection;
    private final Server server;
    private @Nullable InetSocketAddress address;
    private volatile IntSupplier nodeCount = () -> 0;
    private volatile @Nullable FrameService frameService;
    private volatile @Nullable FrameService quorumService;

    private PeerServer(InetSocketAddress listen, PeerProtection protection) {
        this.protection = protection;
        var builder =
                NettyServerBuilder.forAddress(listen, InsecureServerCredentials.create())
                        .channelFactory(this::newServerChannel)
                        .bossEventLoopGroup(eventLoop)
                        .workerEventLoopGroup(eventLoop)
                        .executor(PeerTransport.handlers("peer-handler"))
                        .callExecutor(new ServiceExecutorSupplier())
                        .fallbackHandlerRegistry(services)
                        .maxInboundMessageSize(PeerTransport.MAX_MESSAGE_BYTES)
                        .flowControlWindow(PeerTransport.WINDOW_BYTES)
                        .keepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)
                        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .permitKeepAliveTime(1, TimeUnit.SECONDS)
                        .permitKeepAliveWithoutCalls(true);
        if (Epoll.isAvailable()) {
            // The kernel closes a connection whose data is not acknowledged, whatever gRPC does.
            builder.withChildOption(EpollChannelOption.TCP_USER_TIMEOUT, (int) KEEP_ALIVE_MS);
        }
        this.server = builder.build();
    }

    private ServerChannel newServerChannel() {
        var port = PeerTransport.serverSocket();
        port.pipeline()
                .addLast(
                        connections,
                        new ProtocolSelector(
                                protection, this::nodeCount, handshakes(), this::frameServiceFor));
        return port;
    }

    /// Each initializer appends its handlers to an accepted connection, so the first is nearest to
    /// the socket.
    private Consumer<Channel> handshakes() {
        var initializers = new ArrayList<Consumer<Channel>>();
        protection
                .secret()
                .ifPresent(_ ->
                        initializers.add(
                                new SecretHandshakeInitializer(protection, this::nodeCount)
                                        ::install));
        protection
                .tls()
                .ifPresent(_ ->
                        initializers.add(
                                new TlsHandshakeInitializer(protection, this::nodeCount)::install));
        var ordered = protection.isSecretInsideTls() ? initializers.reversed() : initializers;
        return accepted -> ordered.forEach(initializer -> initializer.accept(accepted));
    }

    /// Binds the port. Port 0 selects a free port, see [#address()].
    ///
    /// @throws PeerUnavailableException if the port is in use or the address is not local
    /// @throws java.io.UncheckedIOException if the certificates cannot be read
    public static PeerServer open(InetSocketAddress listen, Optional<PeerTls> tls) {
        return open(listen, tls, Optional.empty());
    }

    /// Binds the port and authenticates clients with `secret`, if it is present.
    public static PeerServer open(
            InetSocketAddress listen, Optional<PeerTls> tls, Optional<PeerSecret> secret) {
        return open(listen, PeerProtection.of(tls, secret));
    }

    /// @throws PeerUnavailableException if the port is in use or the address is not local
    public static PeerServer open(InetSocketAddress listen, PeerProtection protection) {
        var opened = new PeerServer(listen, protection);
        try {
            opened.server.start();
            opened.address = (InetSocketAddress) opened.server.getListenSockets().getFirst();
            return opened;
        } catch (IOException failed) {
            PeerTransport.close(opened.eventLoop);
            throw new PeerUnavailableException(
                    ("Cannot bind the inter-node port %s:%s (%s): stop the process that uses it, or"
                                    + " set cluster.listen to another address.")
                            .formatted(
                                    listen.getHostString(),
                                    listen.getPort(),
                                    FailureCauses.rootCause(failed).getMessage()),
                    failed);
        }
    }

    /// Lets the limits on connections that have not authenticated yet follow the cluster's size.
    ///
    /// @param count returns the number of nodes, and must not block
    public void expectNodes(IntSupplier count) {
        nodeCount = count;
    }

    private int nodeCount() {
        return nodeCount.getAsInt();
    }

    /// Adds a service, or replaces the one of the same name. Its handlers may wait, but not for a
    /// disk.
    public void serve(ServerServiceDefinition service) {
        serve(service.getServiceDescriptor().getName(), () -> service);
    }

    /// Like [#serve(ServerServiceDefinition)], but creates the service at its first call.
    public void serve(String name, Supplier<ServerServiceDefinition> service) {
        services.add(
                name,
                protection.isProtected(name)
                        ? () -> ServerInterceptors.intercept(service.get(), connections)
                        : service);
    }

    /// Adds a service whose handlers run on the event loop and must never block. This is for
    /// streams that only pass their messages on.
    public void serveOnEventLoop(ServerServiceDefinition service) {
        serviceExecutors.put(service.getServiceDescriptor().getName(), Runnable::run);
        serve(service);
    }

    /// Adds a service whose handlers write files. A virtual thread that waits for a disk keeps its
    /// carrier, so a few of them would stop all virtual threads of the process.
    public void serveOnPlatformThreads(ServerServiceDefinition service) {
        serviceExecutors.put(service.getServiceDescriptor().getName(), platformThreads);
        serve(service);
    }

    /// Serves the [FrameConnection]s of other nodes, which are closed until then.
    public void serveFrames(FrameService service) {
        frameService = service;
    }

    /// Serves the connections of [PeerChannels#connectQuorumFrames] on [#eventLoop()].
    ///
    /// @param name see [FrameService#name()]
    public void serveQuorumFrames(String name, Supplier<FrameListener> listeners) {
        quorumService = new SingleLoopService(name, eventLoop(), listeners);
    }

    private record SingleLoopService(String name, EventLoop loop, Supplier<FrameListener> listeners)
            implements FrameService {
        @Override
        public EventLoop loopFor(int clientLoopIndex) {
            return loop;
        }

        @Override
        public FrameListener newListener() {
            return listeners.get();
        }
    }

    private @Nullable FrameService frameServiceFor(int loopIndex) {
        if (loopIndex == FramePreamble.QUORUM) {
            return quorumService;
        }
        return loopIndex < 0 ? null : frameService;
    }

    /// Returns the port's only event loop, which ends when the server is closed.
    public EventLoop eventLoop() {
        return eventLoop.next();
    }

    public PeerProtection protection() {
        return protection;
    }

    /// The bound address. It remains available after the server is closed.
    public InetSocketAddress address() {
        return Objects.requireNonNull(address, "the port was never opened");
    }

    private final class ServiceExecutorSupplier implements ServerCallExecutorSupplier {
        @Override
        public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
            var service = call.getMethodDescriptor().getServiceName();
            return service == null ? null : serviceExecutors.get(service);
        }
    }

    /// Closes all connections, so that the other nodes detect the shutdown immediately.
    @Override
    public void close() {
        frameService = null;
        quorumService = null;
        server.shutdownNow();
        connections.closeAll();
        try {
            server.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        PeerTransport.awaitSocketRelease(eventLoop);
        PeerTransport.close(eventLoop);
    }
}
