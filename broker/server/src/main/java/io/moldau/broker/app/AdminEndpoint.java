package io.moldau.broker.app;

import io.moldau.broker.admin.AdminServer;
import io.moldau.broker.admin.AllowedHosts;
import io.moldau.broker.admin.HttpApi;
import io.moldau.broker.admin.RouteDispatcher;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.cluster.PageRequestHandler;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.security.DynamicListenerSecurity;
import io.moldau.env.HostPort;
import io.moldau.env.MemoryAccount;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The optional admin endpoint of this node. It opens before the node waits for other nodes, so
/// that a liveness probe does not restart a node that is only waiting.
final class AdminEndpoint implements AutoCloseable, Supplier<HttpMemory> {
    private static final Logger LOGGER = LoggerFactory.getLogger(AdminEndpoint.class);
    private static final int SMALL_RESPONSE_BYTES_MAX = 64 << 10;

    private final BrokerConfig config;
    private final CompletableFuture<Supplier<RouteDispatcher>> routes = new CompletableFuture<>();
    private final CompletableFuture<Supplier<HttpApi>> api = new CompletableFuture<>();
    private final CompletableFuture<AdminApi> adminApi = new CompletableFuture<>();
    private final CompletableFuture<Void> bindAttempted = new CompletableFuture<>();
    private final Optional<DynamicListenerSecurity> tlsListener;
    private final MemoryAccount httpAccount;
    private final MemoryAccount responses;
    private final AtomicReference<HttpMemory> httpMemory = new AtomicReference<>();
    private AdminServer server;
    private boolean closed;
    private boolean isBindStarted;
    private volatile String quorumProblem = "";

    private AdminEndpoint(BrokerConfig config, ClientSecurity security, MemoryBudget memory) {
        this.httpAccount = memory.account(MemoryUse.HTTP);
        this.responses = memory.account(MemoryUse.RESPONSES);
        this.config = config;
        this.tlsListener = AdminSecurity.of(config).tlsListener().map(security::of);
    }

    /// Opens the endpoint. The default port is bound in the background: it must neither delay
    /// startup nor prevent a second node on the same machine from starting.
    ///
    /// @throws StartupException if `admin.listen` is set and cannot be bound
    static AdminEndpoint open(BrokerConfig config, ClientSecurity security, MemoryBudget memory) {
        var adminEndpoint = new AdminEndpoint(config, security, memory);
        var cluster = config.cluster();
        if (cluster.admin().isPresent()
                && config.getBoolean(NetworkSettings.ADMIN_REMOTE_INSECURE)) {
            LOGGER.atWarn()
                    .addKeyValue("admin.listen", cluster.admin().get())
                    .log(
                            "admin.remote.insecure is set: other machines can use the admin API without TLS, and without a login unless the cluster has authentication; unset it in production");
        }
        if (cluster.adminRequired()) {
            cluster.admin().ifPresent(adminEndpoint::bindOrFail);
            adminEndpoint.bindAttempted.complete(null);
        } else if (!cluster.join().isEmpty()) {
            adminEndpoint.bindInBackground();
        } else {
            // A standalone node never waits.
            var _ = adminEndpoint.routes.thenRun(adminEndpoint::bindInBackground);
        }
        return adminEndpoint;
    }

    /// Starts serving all routes.
    ///
    /// @return this endpoint, which must be closed before the components that the routes read
    AdminEndpoint serve(AdminApi source) {
        adminApi.complete(source);
        api.complete(source::httpApi);
        routes.complete(source::routes);
        return this;
    }

    /// Returns the memory of the node's HTTP requests, which an idle node does not create.
    @Override
    public HttpMemory get() {
        if (httpMemory.get() == null) {
            httpMemory.compareAndSet(null, HttpMemory.of(httpAccount));
        }
        return httpMemory.get();
    }

    List<String> paths() {
        return routes.join().get().paths();
    }

    /// Serves a page or the admin API to a client of a Kafka listener, on a thread of its own.
    CompletableFuture<PageResponse> readPage(RequestContext client, PageRequest request) {
        var caller = Caller.of(client);
        Executor thread = task -> Thread.ofVirtual().name("admin").start(task);
        if (!request.getMethod().isEmpty()) {
            return adminApi.thenApplyAsync(
                    source ->
                            counted(
                                    caller,
                                    memory ->
                                            source.listenerApi().respond(caller, request, memory)),
                    thread);
        }
        var target = request.getTarget();
        if (config.cluster().admin().isEmpty()
                && !target.equals(PageFormats.PROBLEMS_PATH)
                && !target.startsWith(PageFormats.CHECKS_PATH)) {
            return PageRequestHandler.unavailable(
                    "The node has no diagnostic pages: its admin.listen is none.");
        }
        return routes.thenApplyAsync(
                dispatcher ->
                        counted(caller, memory -> dispatcher.get().respond(caller, target, memory)),
                thread);
    }

    private PageResponse counted(Caller caller, Function<ExchangeMemory, PageResponse> respond) {
        var memory = get().forRequest(caller.clientName());
        try {
            var response = respond.apply(memory);
            // The listener counts the response from here on, but cannot refuse it.
            return response.getSerializedSize() > SMALL_RESPONSE_BYTES_MAX
                            && responses.usedBytes() > responses.limitBytes()
                    ? PageRequestHandler.unavailable(
                                    "The node's memory for responses is in use. Try again; a change may have taken effect.")
                            .join()
                    : response;
        } finally {
            memory.close();
        }
    }

    /// Returns the URL under which a client on this machine reaches the endpoint.
    Optional<String> url() {
        bindAttempted.join();
        synchronized (this) {
            return config.cluster()
                    .admin()
                    .filter(_ -> server != null)
                    .map(configured -> {
                        var host =
                                server.address().getAddress().isAnyLocalAddress()
                                        ? "localhost"
                                        : configured.host();
                        return (tlsListener.isPresent() ? "https://" : "http://")
                                + new HostPort(host, server.address().getPort());
                    });
        }
    }

    /// Reports why the metadata quorum has no majority; empty if it has one.
    synchronized void onQuorumProblem(String problem) {
        quorumProblem = problem;
        if (server != null) {
            server.setStartupProblem(problem);
        } else if (!problem.isEmpty()) {
            bindInBackground(); // Other nodes have joined a node without cluster.join.
        }
    }

    String quorumProblem() {
        return quorumProblem;
    }

    private void bindOrFail(HostPort hostPort) {
        try {
            bind(hostPort);
        } catch (UncheckedIOException e) {
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE,
                    "The admin endpoint cannot listen on %s: %s. Free the port, or set admin.listen to another address."
                            .formatted(hostPort, e.getCause().getMessage()),
                    e);
        }
    }

    private synchronized void bindInBackground() {
        if (isBindStarted) {
            return;
        }
        isBindStarted = true;
        Thread.ofPlatform()
                .name("admin-start")
                .daemon(true)
                .start(() -> {
                    try {
                        config.cluster().admin().ifPresent(this::tryToBind);
                    } finally {
                        bindAttempted.complete(null);
                    }
                });
    }

    private void tryToBind(HostPort hostPort) {
        try {
            bind(hostPort);
        } catch (UncheckedIOException e) {
            LOGGER.atInfo()
                    .addKeyValue("admin.listen", hostPort)
                    .addKeyValue("reason", e.getCause().getMessage())
                    .log("admin endpoint disabled: cannot bind the default port");
        }
    }

    private synchronized void bind(HostPort hostPort) {
        if (closed) {
            return;
        }
        var address =
                hostPort.host().isEmpty()
                        ? new InetSocketAddress((InetAddress) null, hostPort.port())
                        : new InetSocketAddress(hostPort.host(), hostPort.port());
        server =
                AdminServer.open(
                        address,
                        allowedHosts(config, hostPort),
                        routes,
                        api,
                        tlsListener.map(ListenerHttpTls::new),
                        this);
    }

    static AllowedHosts allowedHosts(BrokerConfig config, HostPort hostPort) {
        var localAddresses = new ArrayList<>(config.cluster().join());
        localAddresses.add(hostPort);
        localAddresses.add(config.cluster().listen());
        Stream.concat(config.listeners().stream(), config.controllerListeners().stream())
                .forEach(listener -> {
                    localAddresses.add(new HostPort(listener.host(), listener.port()));
                    listener.advertised().ifPresent(localAddresses::add);
                });
        return new AllowedHosts(
                localAddresses.stream().map(HostPort::host).toList(),
                config.getList(ClusterSettings.ADMIN_ALLOWED_HOSTS));
    }

    @Override
    public synchronized void close() {
        if (server != null && !closed) {
            server.close();
        }
        closed = true;
    }
}
