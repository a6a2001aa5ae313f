package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.metrics.NodeMetrics;
import io.moldau.broker.text.Json;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.UserImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP server of the admin endpoint.
///
/// - `GET /livez`: 200 unless the node has had a fatal error, else 503 with the reason
/// - `GET /readyz`: 200 if the node is ready for clients, else 503 with the reason
/// - `GET /safe-to-stop`: 200 if stopping the node does not affect availability, else 503; the JSON
///   body lists what would be affected
/// - `GET /metrics`: [NodeMetrics], in the Prometheus text format or as OpenMetrics
/// - `GET /clients`: the client connections and their counters
/// - `GET /admins`: the users that are authorized for all operations
/// - `GET /denials`: recent authorization failures
/// - `GET /groups?group=NAME`: a group's rebalance history
/// - `GET /past?group=NAME`: a group's offset history
/// - `GET /expiring`: the groups whose offsets expire soon
/// - `GET /segments?topic=NAME`: the retention and compaction state of a topic's local segments
///
/// There is no authentication, so the server binds to loopback by default and [LocalOnlyCheck]
/// restricts some routes to local clients. [AllowedHosts] prevents web pages from reading it
/// through a browser. Each request has its own thread, so one connection cannot block another.
/// Expensive responses, which may wait for a partition's thread, are computed one at a time.
/// [#LIMITS] bounds the resources that clients can hold.
public final class AdminServer implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AdminServer.class);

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
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String JSON = "application/json";
    private static final String TOPIC = "topic=";
    private static final String GROUP = "group=";

    static {
        LIMITS.forEach((name, value) -> System.getProperties().putIfAbsent(name, value));
    }

    private final HttpServer server;
    private final AllowedHosts hosts;

    /// Incomplete while the node starts.
    private final CompletableFuture<NodeView> started;

    private final CompletableFuture<NodeMetrics> metrics;

    /// Held while an expensive response is computed.
    private final Lock expensiveRequestLock = new ReentrantLock();

    private AdminServer(HttpServer server, AllowedHosts hosts, CompletableFuture<NodeView> node) {
        this.server = server;
        this.hosts = hosts;
        this.started = node;
        this.metrics = node.thenApply(NodeMetrics::new);
    }

    /// An HTTP response.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Response(int status, String contentType, byte[] body, int length) {
        Response(int status, String contentType, byte[] body) {
            this(status, contentType, body, body.length);
        }

        Response(int status, String contentType, String body) {
            this(status, contentType, body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private interface ResponseSupplier {
        Response get();
    }

    /// Binds the port. Until `node` completes, `/livez` responds with 200 and all other routes with
    /// 503.
    ///
    /// @throws UncheckedIOException if the port cannot be bound
    public static AdminServer open(
            InetSocketAddress listen, AllowedHosts hosts, CompletableFuture<NodeView> node) {
        try {
            var server = new AdminServer(HttpServer.create(listen, BACKLOG), hosts, node);
            server.serve();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on %s:%s: %s"
                            .formatted(listen.getHostString(), listen.getPort(), e.getMessage()),
                    e);
        }
    }

    private void serve() {
        server.setExecutor(request -> Thread.ofVirtual().name("admin").start(request));
        simpleRoute("/livez", () -> healthResponse(NodeHealth.live(node())));
        simpleRoute("/readyz", () -> healthResponse(NodeHealth.ready(node())));
        simpleRoute("/safe-to-stop", this::safeToStop);
        route("/metrics", exchange -> serially(() -> metrics(exchange)));
        localRoute(
                "/clients",
                _ ->
                        tabSeparated(
                                ClientPage.of(
                                        node().nodeId(),
                                        node().clients(),
                                        node().clientMetricSummaries())));
        localRoute("/admins", _ -> new Response(200, TEXT, admins()));
        localRoute(
                "/denials",
                _ -> tabSeparated(AclDenialsPage.of(node().nodeId(), node().denials())));
        localRoute("/groups", this::rebalanceHistory);
        localRoute("/past", this::offsetHistory);
        localRoute(
                "/expiring",
                _ ->
                        tabSeparated(
                                ExpiringOffsetsPage.of(node().nodeId(), node().expiringOffsets())));
        route("/segments", exchange -> serially(() -> segments(exchange)));
        route("/", _ -> notFound());
        server.start();
    }

    private void simpleRoute(String path, ResponseSupplier supplier) {
        route(path, _ -> supplier.get());
    }

    private void route(String path, Function<HttpExchange, Response> handler) {
        server.createContext(path, exchange -> send(exchange, respond(exchange, false, handler)));
    }

    /// Adds a route that only local clients may read; see [LocalOnlyCheck].
    private void localRoute(String path, Function<HttpExchange, Response> handler) {
        server.createContext(path, exchange -> send(exchange, respond(exchange, true, handler)));
    }

    private Response respond(
            HttpExchange exchange, boolean localOnly, Function<HttpExchange, Response> handler) {
        boolean isPublic =
                !localOnly && !exchange.getLocalAddress().getAddress().isLoopbackAddress();
        var headers = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (!path(exchange).equals(exchange.getHttpContext().getPath())) {
            return notFound();
        }
        if (localOnly && !LocalOnlyCheck.isLocalRequest(exchange)) {
            return new Response(403, TEXT, LocalOnlyCheck.REJECTION);
        }
        if (!headers.stream().allMatch(host -> hosts.accepts(host, isPublic))) {
            return new Response(403, TEXT, AllowedHosts.REJECTION);
        }
        if (!started.isDone()) {
            return path(exchange).equals("/livez")
                    ? new Response(200, TEXT, "ok\n")
                    : new Response(
                            503, TEXT, "This node is starting or waiting for other nodes.\n");
        }
        return catchFailures(() -> handler.apply(exchange));
    }

    private NodeView node() {
        return started.join();
    }

    private static Response tabSeparated(String lines) {
        return new Response(200, SegmentPage.CONTENT_TYPE, lines);
    }

    private Response serially(ResponseSupplier supplier) {
        expensiveRequestLock.lock();
        try {
            return supplier.get();
        } finally {
            expensiveRequestLock.unlock();
        }
    }

    private static String path(HttpExchange exchange) {
        return exchange.getRequestURI().getPath();
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    private static Response catchFailures(ResponseSupplier supplier) {
        try {
            return supplier.get();
        } catch (RuntimeException | Error e) {
            LOGGER.atError().setCause(e).log("admin request failed");
            return new Response(500, TEXT, "The request failed: %s%n".formatted(e.getMessage()));
        }
    }

    private static Response notFound() {
        return new Response(
                404,
                TEXT,
                "Not found. The routes are /livez, /readyz, /safe-to-stop, /metrics, /clients,"
                        + " /admins, /denials, /expiring, /segments?topic=NAME, /groups?group=NAME and"
                        + " /past?group=NAME.\n");
    }

    private Response metrics(HttpExchange exchange) {
        var scrape = metrics.join().scrape(exchange.getRequestHeaders().getFirst("Accept"));
        return new Response(200, scrape.contentType(), scrape.body(), scrape.length());
    }

    private Response segments(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(TOPIC)) {
            return notFound();
        }
        var topic = query.substring(TOPIC.length());
        if (node().image().topic(topic) == null) {
            return new Response(404, TEXT, "There is no topic %s.%n".formatted(topic));
        }
        var body = SegmentPage.of(node().nodeId(), node().segments(topic));
        return new Response(200, SegmentPage.CONTENT_TYPE, body);
    }

    /// Lists the admin users, one per line. No request of the Kafka protocol returns this
    /// information.
    private String admins() {
        return node().image().users().values().stream()
                .filter(UserImage::admin)
                .map(user -> user.name() + "\n")
                .sorted()
                .collect(Collectors.joining());
    }

    private Response rebalanceHistory(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(GROUP)) {
            return notFound();
        }
        var history = node().rebalanceHistory(query.substring(GROUP.length()));
        return new Response(
                200, SegmentPage.CONTENT_TYPE, RebalanceHistoryPage.of(node().nodeId(), history));
    }

    private Response offsetHistory(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(GROUP)) {
            return notFound();
        }
        if (node().image().featureLevel() < ClusterImage.CONSUMER_GROUPS_LEVEL) {
            return new Response(
                    409,
                    TEXT,
                    "Offset history is not recorded until every node runs this version and 'moldau"
                            + " cluster upgrade finalize' has been run.\n");
        }
        var history = node().offsetHistory(query.substring(GROUP.length()));
        return tabSeparated(OffsetHistoryPage.of(node().nodeId(), history, node().image()));
    }

    private static Response healthResponse(NodeHealth health) {
        return health.isHealthy()
                ? new Response(200, TEXT, "ok\n")
                : new Response(503, TEXT, health.problem() + "\n");
    }

    private Response safeToStop() {
        var result =
                SafeToStop.evaluate(
                        node().nodeId(),
                        node().image(),
                        node().quorum(),
                        node()::minInsyncReplicas);
        Map<String, Object> map = result.asMap();
        return new Response(result.isSafe() ? 200 : 503, JSON, Json.of(map) + "\n");
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        try (exchange) {
            boolean bodyless = exchange.getRequestMethod().equals("HEAD");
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
