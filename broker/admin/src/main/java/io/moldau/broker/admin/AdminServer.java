package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.HttpApi;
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
/// own thread, so one connection cannot block another. [#LIMITS] and the [HttpTimeouts] bound the
/// resources that clients can hold.
public final class AdminServer implements AutoCloseable {

    /// The JDK's server reads these limits from system properties; a property that is already set
    /// is kept. Times are in seconds. Those for a whole request or response are long, because they
    /// ignore its size. At each of these limits, the connection is closed without a response.
    private static final Map<String, String> LIMITS =
            Map.of(
                    "jdk.httpserver.maxConnections", "200",
                    "sun.net.httpserver.maxReqTime", "600",
                    "sun.net.httpserver.maxRspTime", "600",
                    "sun.net.httpserver.idleInterval", "30",
                    "sun.net.httpserver.maxReqHeaderSize",
                            Integer.toString(2 * RequestHead.HEADER_BYTES_MAX));

    /// No response of the API may be embedded by another site, or interpreted as a page.
    private static final Map<String, String> API_HEADERS =
            Map.of(
                    "Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'",
                    "Cross-Origin-Resource-Policy", "same-origin");

    private static final ScopedValue<SocketDeadline> HEAD_DEADLINE = ScopedValue.newInstance();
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
            CompletableFuture<Supplier<HttpApi>> api,
            Optional<ListenerHttps> https) {
        return open(listen, hosts, routes, api, https, HttpTimeouts.DEFAULT);
    }

    static AdminServer open(
            InetSocketAddress listen,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes,
            CompletableFuture<Supplier<HttpApi>> api,
            Optional<ListenerHttps> https,
            HttpTimeouts timeouts) {
        try {
            var bound =
                    https.isPresent()
                            ? bindHttps(listen, https.get())
                            : HttpServer.create(listen, BACKLOG);
            var server = new AdminServer(bound, hosts, routes);
            server.serve(api, timeouts);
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

    private void serve(CompletableFuture<Supplier<HttpApi>> api, HttpTimeouts timeouts) {
        server.setExecutor(request -> NoReverseLookups.start(() -> run(request, timeouts)));
        server.createContext(
                "/",
                exchange -> {
                    HEAD_DEADLINE.get().close();
                    if (exchange.getRequestURI().getPath().startsWith("/api/")) {
                        API_HEADERS.forEach(exchange.getResponseHeaders()::set);
                        new TimedExchange(exchange, timeouts, AdminServer::apiError)
                                .serve(() -> callApi(api, exchange));
                    } else {
                        new TimedExchange(
                                        exchange,
                                        timeouts,
                                        cause -> AdminResponse.rejection(cause, ""))
                                .serve(() -> respond(exchange));
                    }
                });
        server.start();
    }

    /// @param request reads the request line and the headers, and then calls the handler
    private static void run(Runnable request, HttpTimeouts timeouts) {
        try (var deadline = new SocketDeadline(timeouts.head())) {
            ScopedValue.where(HEAD_DEADLINE, deadline).run(request);
        }
    }

    private AdminResponse callApi(CompletableFuture<Supplier<HttpApi>> api, HttpExchange exchange)
            throws IOException {
        if (!hosts.acceptsRequest(exchange, true)) {
            throw new ApiException(403, ApiError.HOST_REJECTED, AllowedHosts.REJECTION.strip());
        }
        if (!api.isDone()) {
            throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, STARTING);
        }
        var content = api.join().get().respond(exchange);
        var body = content.text().getBytes(UTF_8);
        return new AdminResponse(200, content.contentType(), body, body.length, content.headers());
    }

    private static AdminResponse apiError(ApiException cause) {
        var json = JsonWriter.write(JsonType.of(ApiError.class), cause.error());
        return AdminResponse.json(cause.status(), json).withRetryAfter(cause);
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

    /// Returns the bound address, with the actual port.
    public InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
