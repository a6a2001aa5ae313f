package io.moldau.broker.http;

import io.moldau.env.RepetitionLimiter;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts HTTP connections on one port. It has an event loop of its own, so that it responds while
/// the node's other threads are busy. Without connections, that loop sleeps.
@NullMarked
public final class HttpServer implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpServer.class);
    private static final int BACKLOG = 128;
    private static final long ACCEPT_RETRY_MS = 1_000;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /// @param name of the event loop's thread
    /// @param handlers runs each request and each step of a TLS handshake at once
    /// @param memory is first called for a connection
    public record Options(
            String name,
            HttpLimits limits,
            Optional<HttpTls> tls,
            Executor handlers,
            Supplier<HttpMemory> memory) {}

    private record Started(
            EventLoopGroup loop, Channel listener, UnpooledByteBufAllocator allocator) {}

    private final ServerSocketChannel socket;
    private final InetSocketAddress address;
    private final Options options;
    private final HttpService service;
    private final CompletableFuture<Started> started = new CompletableFuture<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    /// Confined to the event loop, as are the next two.
    private final Set<Channel> connections = new HashSet<>();

    private final Map<InetAddress, Integer> countsByAddress = new HashMap<>();
    private boolean isDraining;

    private HttpServer(ServerSocketChannel socket, Options options, HttpService service)
            throws IOException {
        this.socket = socket;
        this.address = (InetSocketAddress) socket.getLocalAddress();
        this.options = options;
        this.service = service;
    }

    /// Binds the port. Netty is initialized in the background, so that the caller's start does not
    /// wait for it; until then, connections wait in the backlog.
    public static HttpServer open(InetSocketAddress listen, Options options, HttpService service)
            throws IOException {
        var socket = ServerSocketChannel.open();
        try {
            socket.socket().bind(listen, BACKLOG);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        var server = new HttpServer(socket, options, service);
        Thread.ofPlatform().name(options.name() + "-start").daemon().start(server::start);
        return server;
    }

    @SuppressWarnings("CatchingUnchecked") // Netty's ChannelException, if files have run out.
    private void start() {
        try {
            started.complete(register());
        } catch (RuntimeException | Error failure) {
            LOGGER.atError()
                    .addKeyValue("address", address)
                    .setCause(failure)
                    .log("failed to start the HTTP server");
            closeSocket();
            started.completeExceptionally(failure);
        }
    }

    private Started register() {
        var threads = new DefaultThreadFactory(options.name(), true);
        var loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
        // An event loop without any scheduled task wakes up once a second.
        var _ = loop.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.DAYS);
        var allocator = new UnpooledByteBufAllocator(false);
        ChannelFactory<NioServerSocketChannel> bound = () -> new NioServerSocketChannel(socket);
        var registered =
                new ServerBootstrap()
                        .group(loop)
                        .channelFactory(bound)
                        .handler(new AcceptFailures())
                        .childOption(ChannelOption.ALLOCATOR, allocator)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, new HeapReads())
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        onAccepted(channel);
                                    }
                                })
                        .register()
                        .syncUninterruptibly();
        return new Started(loop, registered.channel(), allocator);
    }

    private void onAccepted(SocketChannel channel) {
        if (isDraining || connections.size() >= options.limits().connectionsMax()) {
            var _ = channel.close();
            return;
        }
        var client = channel.remoteAddress().getAddress();
        if (countsByAddress.getOrDefault(client, 0) >= service.connectionsMaxOf(client)) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "rejected an HTTP connection: its address has reached max.connections.per.ip")
                    .addKeyValue("address", client.getHostAddress())
                    .log();
            var _ = channel.close();
            return;
        }
        connections.add(channel);
        countsByAddress.merge(client, 1, Integer::sum);
        var _ = channel.closeFuture().addListener(_ -> onClosed(channel, client));
        var isTrusted = options.tls().map(HttpTls::newTrustCheck).orElse(_ -> true);
        var connection = new HttpConnection(channel, service, options, isTrusted);
        connection.open(options.tls().isPresent());
        if (options.tls().isEmpty()) {
            channel.eventLoop().execute(connection::advance);
            return;
        }
        var _ =
                CompletableFuture.completedFuture(channel.remoteAddress())
                        .thenCompose(options.tls().get()::engine)
                        .whenCompleteAsync(
                                (engine, failure) -> onEngine(channel, connection, engine, failure),
                                channel.eventLoop());
    }

    private void onClosed(Channel channel, InetAddress client) {
        connections.remove(channel);
        countsByAddress.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
        completeIfDrained();
    }

    private void onEngine(
            SocketChannel channel,
            HttpConnection connection,
            @Nullable SSLEngine engine,
            @Nullable Throwable failure) {
        if (engine == null) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "closing the connection: the SSL engine factory returned no engine")
                    .addKeyValue("client", channel.remoteAddress())
                    .setCause(failure)
                    .log();
            var _ = channel.close();
        } else if (channel.isOpen()) {
            TlsSteps.addTo(channel, engine, options.handlers(), connection::advance);
            connection.advance();
        }
    }

    /// Returns the bound address, with the actual port.
    public InetSocketAddress address() {
        return address;
    }

    /// Returns the size of the buffers that have not been released.
    long bufferBytes() {
        var metric = started.join().allocator().metric();
        return metric.usedHeapMemory() + metric.usedDirectMemory();
    }

    /// Frees the port, and closes each connection when it has no request. Returns when all are
    /// closed, or after `timeout`.
    public void drain(Duration timeout) {
        var _ =
                started.thenCompose(server ->
                                CompletableFuture.runAsync(
                                        () -> startDraining(server.listener()), server.loop()))
                        .thenCompose(_ -> drained)
                        .exceptionally(_ -> null)
                        .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
    }

    private void startDraining(Channel listener) {
        isDraining = true;
        var _ = listener.close();
        for (var connection : List.copyOf(connections)) {
            connection.pipeline().get(HttpConnection.class).closeAfterRequest();
        }
        completeIfDrained();
    }

    private void completeIfDrained() {
        if (isDraining && connections.isEmpty()) {
            drained.complete(null);
        }
    }

    /// Closes all connections and frees the port. Running handlers continue, without a client.
    @Override
    public void close() {
        var _ = started.thenAccept(this::stop).exceptionally(_ -> null).join();
    }

    private void stop(Started server) {
        // Netty leaves the channels open if the shutdown begins while the loop runs its tasks.
        server.loop().execute(() -> closeChannels(server.listener()));
        server.loop()
                .shutdownGracefully(0, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_MS);
    }

    private void closeChannels(Channel listener) {
        var _ = listener.close();
        for (var connection : List.copyOf(connections)) {
            // Bypasses the TLS handler, which would wait for a client that does not read.
            var _ = connection.pipeline().firstContext().close();
        }
    }

    private void closeSocket() {
        try {
            socket.close();
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("failed to close the HTTP server's socket");
        }
    }

    /// Pauses after a failed accept, which usually means that the process has no files left.
    private static final class AcceptFailures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            RepetitionLimiter.atWarn(LOGGER, "failed to accept an HTTP connection", "accept")
                    .addKeyValue("reason", cause.getMessage())
                    .log();
            var config = context.channel().config().setAutoRead(false);
            var _ =
                    context.executor()
                            .schedule(
                                    () -> config.setAutoRead(true),
                                    ACCEPT_RETRY_MS,
                                    TimeUnit.MILLISECONDS);
        }
    }
}
