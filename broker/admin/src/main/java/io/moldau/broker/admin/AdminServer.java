package io.moldau.broker.admin;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.HttpBody;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.HttpLimits;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.http.HttpReply;
import io.moldau.broker.http.HttpServer;
import io.moldau.broker.http.HttpService;
import io.moldau.broker.http.HttpTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.protocol.Errors;

/// The HTTP server of the admin endpoint.
///
/// It passes requests under `/api/` to the admin API, and all others to the [RouteDispatcher].
/// [AllowedHosts] prevents web pages from reading either through a browser. Each request has its
/// own thread, so one connection cannot block another. [#LIMITS] bounds the resources that clients
/// can hold.
public final class AdminServer implements AutoCloseable {

    static final HttpLimits LIMITS =
            new HttpLimits(
                    /* connectionsMax= */ 200,
                    /* headBytesMax= */ 2 * RequestHead.HEADER_BYTES_MAX,
                    /* idle= */ Duration.ofSeconds(30),
                    /* head= */ Duration.ofSeconds(10),
                    /* piece= */ Duration.ofSeconds(30),
                    /* message= */ Duration.ofMinutes(10),
                    /* handler= */ Duration.ofSeconds(30));

    private static final Map<String, String> DEFAULT_HEADERS =
            Map.of("Cache-Control", "no-store", "X-Content-Type-Options", "nosniff");

    /// No response of the API may be embedded by another site, or interpreted as a page.
    private static final Map<String, String> API_HEADERS =
            Map.of(
                    "Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'",
                    "Cross-Origin-Resource-Policy", "same-origin");

    private static final String API_PREFIX = "/api/";
    public static final String STARTING = "This node is starting or waiting for other nodes.";

    private final HttpServer server;
    private final AllowedHosts hosts;

    /// Incomplete while the node starts.
    private final CompletableFuture<Supplier<RouteDispatcher>> routes;

    private final CompletableFuture<Supplier<HttpApi>> api;
    private volatile String startupProblem = "";

    private AdminServer(
            InetSocketAddress listen,
            HttpServer.Options options,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes,
            CompletableFuture<Supplier<HttpApi>> api)
            throws IOException {
        this.hosts = hosts;
        this.routes = routes;
        this.api = api;
        this.server = HttpServer.open(listen, options, new Service());
    }

    /// Binds the port. Until `routes` completes, `/livez` responds with 200 and all other paths
    /// with 503.
    ///
    /// @param tls creates the engines of a client listener, whose certificates the endpoint shares
    /// @throws UncheckedIOException if the port cannot be bound
    public static AdminServer open(
            InetSocketAddress listen,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes,
            CompletableFuture<Supplier<HttpApi>> api,
            Optional<HttpTls> tls,
            Supplier<HttpMemory> memory) {
        return open(listen, hosts, routes, api, tls, memory, LIMITS);
    }

    static AdminServer open(
            InetSocketAddress listen,
            AllowedHosts hosts,
            CompletableFuture<Supplier<RouteDispatcher>> routes,
            CompletableFuture<Supplier<HttpApi>> api,
            Optional<HttpTls> tls,
            Supplier<HttpMemory> memory,
            HttpLimits limits) {
        var options =
                new HttpServer.Options(
                        "admin-http",
                        limits,
                        tls.map(AdminServer::withOptionalCertificate),
                        task -> Thread.ofVirtual().name("admin").start(task),
                        memory);
        try {
            return new AdminServer(listen, options, hosts, routes, api);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on %s:%s: %s"
                            .formatted(listen.getHostString(), listen.getPort(), e.getMessage()),
                    e);
        }
    }

    /// Probes have no client certificate. The API requires one if the listener does.
    private static HttpTls withOptionalCertificate(HttpTls listener) {
        return new HttpTls() {
            @Override
            public CompletableFuture<SSLEngine> engine(InetSocketAddress client) {
                return listener.engine(client)
                        .thenApply(engine -> {
                            if (engine.getNeedClientAuth()) {
                                engine.setWantClientAuth(true);
                            }
                            return engine;
                        });
            }

            @Override
            public Predicate<SSLSession> newTrustCheck() {
                return listener.newTrustCheck();
            }
        };
    }

    private final class Service implements HttpService {
        @Override
        public HttpReply respond(HttpExchange exchange) throws IOException {
            boolean isApi = exchange.target().getPath().startsWith(API_PREFIX);
            try {
                RequestHead.check(exchange);
                return isApi ? callApi(exchange) : reply(callRoute(exchange), false);
            } catch (ApiException rejected) {
                return rejection(rejected, isApi);
            }
        }

        @Override
        public HttpReply error(String target, int status, String message) {
            if (status == 429) {
                return rejection(
                        ApiException.tooManyRequests(message, 1), target.startsWith(API_PREFIX));
            }
            var error =
                    switch (status) {
                        case 408, 503 -> Errors.REQUEST_TIMED_OUT;
                        case 500 -> Errors.UNKNOWN_SERVER_ERROR;
                        default -> Errors.INVALID_REQUEST;
                    };
            return rejection(
                    new ApiException(status, error.name(), message), target.startsWith(API_PREFIX));
        }
    }

    private static HttpReply rejection(ApiException cause, boolean isApi) {
        return reply(isApi ? apiError(cause) : AdminResponse.rejection(cause, ""), isApi);
    }

    private static HttpReply reply(AdminResponse response, boolean isApi) {
        return new HttpReply(
                response.status(),
                headers(response.contentType(), response.headers(), isApi),
                ByteBuffer.wrap(response.body(), 0, response.length()));
    }

    private static Map<String, String> headers(
            String contentType, Map<String, String> further, boolean isApi) {
        var headers = new HashMap<>(DEFAULT_HEADERS);
        if (isApi) {
            headers.putAll(API_HEADERS);
        }
        headers.putAll(further);
        headers.put("Content-Type", contentType);
        return headers;
    }

    private HttpReply callApi(HttpExchange exchange) throws IOException {
        if (!hosts.acceptsRequest(exchange, true)) {
            throw new ApiException(403, ApiError.HOST_REJECTED, AllowedHosts.REJECTION.strip());
        }
        if (!api.isDone()) {
            throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, STARTING);
        }
        var content = api.join().get().respond(exchange);
        return new HttpReply(
                200,
                headers(content.contentType(), content.headers(), true),
                HttpBody.of(content.content()));
    }

    private static AdminResponse apiError(ApiException cause) {
        var json = JsonWriter.write(JsonType.of(ApiError.class), cause.error());
        return AdminResponse.json(cause.status(), json).withRetryAfter(cause);
    }

    private AdminResponse callRoute(HttpExchange exchange) {
        return routes.isDone()
                ? routes.join().get().respond(exchange, hosts)
                : respondWhileStarting(exchange);
    }

    private AdminResponse respondWhileStarting(HttpExchange exchange) {
        if (!hosts.acceptsRequest(exchange, false)) {
            return AdminResponse.text(403, AllowedHosts.REJECTION);
        }
        return exchange.target().getPath().equals(HealthRoutes.LIVENESS_PATH)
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
        return server.address();
    }

    @Override
    public void close() {
        server.close();
    }
}
