package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.HostPort;
import io.moldau.broker.console.AdminServer;
import io.moldau.broker.console.AllowedHosts;
import io.moldau.broker.console.NodeView;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The optional admin endpoint of this node. It opens before the node waits for other nodes, so
/// that a liveness probe does not restart a node that is only waiting.
final class AdminPort implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AdminPort.class);

    private final BrokerConfig config;
    private final CompletableFuture<NodeView> node = new CompletableFuture<>();
    private AdminServer server;
    private boolean closed;

    private AdminPort(BrokerConfig config) {
        this.config = config;
    }

    /// Opens the endpoint. The default port is bound in the background: it must neither delay
    /// startup nor prevent a second node on the same machine from starting.
    ///
    /// @throws StartupException if `admin.listen` is set and cannot be bound
    static AdminPort open(BrokerConfig config) {
        var port = new AdminPort(config);
        var cluster = config.cluster();
        if (cluster.adminNamed()) {
            cluster.admin().ifPresent(port::bindOrFail);
        } else if (!cluster.join().isEmpty()) {
            port.bindInBackground();
        } else {
            var _ = port.node.thenRun(port::bindInBackground); // A standalone node never waits.
        }
        return port;
    }

    /// Starts serving all routes.
    ///
    /// @return this endpoint, which must be closed before the components that `view` reads
    AdminPort serve(NodeView view) {
        node.complete(view);
        return this;
    }

    private void bindOrFail(HostPort at) {
        try {
            bind(at);
        } catch (UncheckedIOException e) {
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE,
                    "The admin endpoint cannot listen on %s: %s. Free the port, or set admin.listen to another address."
                            .formatted(at, e.getCause().getMessage()),
                    e);
        }
    }

    private void bindInBackground() {
        Thread.ofPlatform()
                .name("admin-start")
                .daemon(true)
                .start(() -> config.cluster().admin().ifPresent(this::tryToBind));
    }

    private void tryToBind(HostPort at) {
        try {
            bind(at);
        } catch (UncheckedIOException e) {
            LOGGER.atInfo()
                    .addKeyValue("admin.listen", at)
                    .addKeyValue("why", e.getCause().getMessage())
                    .log("admin endpoint disabled: cannot bind the default port");
        }
    }

    private synchronized void bind(HostPort at) {
        if (closed) {
            return;
        }
        var address =
                at.host().isEmpty()
                        ? new InetSocketAddress((InetAddress) null, at.port())
                        : new InetSocketAddress(at.host(), at.port());
        server = AdminServer.open(address, allowedHosts(at), node);
    }

    private AllowedHosts allowedHosts(HostPort at) {
        var own = new ArrayList<>(config.cluster().join());
        own.add(at);
        own.add(config.cluster().listen());
        Stream.concat(config.listeners().stream(), config.controllerListeners().stream())
                .forEach(listener -> {
                    own.add(new HostPort(listener.host(), listener.port()));
                    listener.advertised().ifPresent(own::add);
                });
        return new AllowedHosts(
                own.stream().map(HostPort::host).toList(), config.getList("admin.allowed.hosts"));
    }

    @Override
    public synchronized void close() {
        if (server != null && !closed) {
            server.close();
        }
        closed = true;
    }
}
