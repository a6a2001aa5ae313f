package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// The HTTP server of the admin endpoint.
///
/// It passes requests under `/api/` to the admin API, and all others to the [RouteDispatcher].
/// [AllowedHosts] prevents web pages from reading either through a browser. Each request has its
/// own thread, so one connection cannot block another. [#LIMITS] bounds the resources that clients
/// can hold.
public final class AdminServer implements AutoCloseable {

    /// The JDK's server reads these limits from system properties; a property that is already set
    /// is kept. Times are in seconds. A connection is closed if its request is incomplete, its
    /// response is unread or it is idle for that long.
    private static final Map<String, String> LIMITS =
            Map.of(
                    "jdk.httpserver.maxConnections", "200",
                    "sun.net.httpserver.maxReqTime", "5",
                    "sun.net.httpserver.maxRspTime", "30",
                    "sun.net.httpserver.idleInterval", "30",
                    "sun.net.httpserver.maxReqHeaderSize", "16384",
                    "sun.net.httpserver.drainAmount", "16384");

    private static final int BACKLOG = 128;
    private static final String STARTING = "This node is starting or waiting for other nodes.";

    static {
        LIMITS.forEach((name, value) -> System.getProperties().putIfAbsent(name, value));
        // The headers and the body are separate writes, and the second would wait for an ACK.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final AllowedHosts hosts;

    /// Incomplete while the node starts.
    private final CompletableFuture<Supplier<RouteDispatcher>> routes;

    private volatile String startupProblem = "";

    private AdminServer(
            HttpServer server,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes) {
        this.server = server;
        this.hosts = hosts;
        this.routes = routes;
    }

    /// Binds the port. Until `routes` completes, `/livez` responds with 200 and all other paths
    /// with 503.
    ///
    /// @throws UncheckedIOException if the port cannot be bound
    public static AdminServer open(
            InetSocketAddress listen,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes,
            CompletableFuture<Supplier<HttpHandler>> api,
            Optional<ListenerHttps> https) {
        try {
            var server =
                    new AdminServer(
                            https.isPresent()
                                    ? bindHttps(listen, https.get())
                                    : HttpServer.create(listen, BACKLOG),
                            hosts,
                            routes);
            server.serve(api);
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on %s:%s: %s"
                            .formatted(listen.getHostString(), listen.getPort(), e.getMessage()),
                    e);
        }
    }

    private static HttpServer bindHttps(InetSocketAddress listen, ListenerHttps https)
            throws IOException {
        var server = HttpsServer.create(listen, BACKLOG);
        server.setHttpsConfigurator(https);
        return server;
    }

    private void serve(CompletableFuture<Supplier<HttpHandler>> api) {
        server.setExecutor(request ->
                Thread.ofVirtual().name("admin").start(() -> NoReverseLookups.run(request)));
        server.createContext("/", exchange -> send(exchange, respond(exchange)));
        server.createContext(
                "/api/",
                exchange -> {
                    if (!hosts.acceptsRequest(exchange, true)) {
                        sendApiError(
                                exchange,
                                403,
                                ApiError.HOST_REJECTED,
                                AllowedHosts.REJECTION.strip());
                    } else if (api.isDone()) {
                        api.join().get().handle(exchange);
                    } else {
                        sendApiError(exchange, 503, Errors.BROKER_NOT_AVAILABLE.name(), STARTING);
                    }
                });
        server.start();
    }

    private static void sendApiError(HttpExchange exchange, int status, String code, String message)
            throws IOException {
        send(
                exchange,
                AdminResponse.json(
                        status,
                        JsonWriter.write(
                                JsonType.of(ApiError.class), new ApiError(code, message))));
    }

    private AdminResponse respond(HttpExchange exchange) {
        return routes.isDone()
                ? routes.join().get().respond(exchange, hosts)
                : respondWhileStarting(exchange);
    }

    private AdminResponse respondWhileStarting(HttpExchange exchange) {
        if (!hosts.acceptsRequest(exchange, false)) {
            return AdminResponse.text(403, AllowedHosts.REJECTION);
        }
        return exchange.getRequestURI().getPath().equals(HealthRoutes.LIVENESS_PATH)
                ? AdminResponse.line(200, "ok")
                : AdminResponse.line(503, startupMessage());
    }

    private String startupMessage() {
        var problem = startupProblem;
        return problem.isEmpty() ? STARTING : problem;
    }

    /// Sets the reason that the responses give while the node starts; empty if none is known.
    public void setStartupProblem(String problem) {
        startupProblem = problem;
    }

    private static void send(HttpExchange exchange, AdminResponse response) throws IOException {
        try (exchange) {
            boolean bodyless = exchange.getRequestMethod().equals("HEAD");
            response.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("Content-Type", response.contentType());
            exchange.sendResponseHeaders(response.status(), bodyless ? -1 : response.length());
            if (!bodyless) {
                exchange.getResponseBody().write(response.body(), 0, response.length());
            }
        }
    }

    /// Returns the bound address, with the actual port.
    public InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
