package io.moldau.broker.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.metrics.Metrics;
import io.moldau.cli.text.Json;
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
/// - `GET /metrics`: [Metrics], in the Prometheus text format or as OpenMetrics
/// - `GET /clients`: the client connections and their counters
/// - `GET /admins`: the users that are authorized for all operations
/// - `GET /denials`: recent authorization failures
/// - `GET /groups?group=NAME`: a group's rebalance history
/// - `GET /past?group=NAME`: a group's offset history
/// - `GET /expiring`: the groups whose offsets expire soon
/// - `GET /segments?topic=NAME`: the retention and compaction state of a topic's local segments
///
/// There is no authentication, so the server binds to loopback by default and [OwnMachine]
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

    private final CompletableFuture<Metrics> metrics;

    /// Held while an expensive response is computed.
    private final Lock atWork = new ReentrantLock();

    private AdminServer(HttpServer server, AllowedHosts hosts, CompletableFuture<NodeView> node) {
        this.server = server;
        this.hosts = hosts;
        this.started = node;
        this.metrics = node.thenApply(Metrics::new);
    }

    /// An HTTP response.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Answer(int status, String contentType, byte[] body, int length) {
        Answer(int status, String contentType, byte[] body) {
            this(status, contentType, body, body.length);
        }

        Answer(int status, String contentType, String body) {
            this(status, contentType, body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private interface Page {
        Answer answer();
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
        page("/livez", () -> healthResponse(Health.live(node())));
        page("/readyz", () -> healthResponse(Health.ready(node())));
        page("/safe-to-stop", this::safeToStop);
        route("/metrics", exchange -> oneByOne(() -> metrics(exchange)));
        own(
                "/clients",
                _ ->
                        json(
                                ClientPage.of(
                                        node().nodeId(),
                                        node().clients(),
                                        node().pushedSummaries())));
        own("/admins", _ -> new Answer(200, TEXT, admins()));
        own("/denials", _ -> json(DenialsPage.of(node().nodeId(), node().denials())));
        own("/groups", this::story);
        own("/past", this::past);
        own("/expiring", _ -> json(ExpiringPage.of(node().nodeId(), node().expiring())));
        route("/segments", exchange -> oneByOne(() -> segments(exchange)));
        route("/", _ -> notFound());
        server.start();
    }

    private void page(String path, Page page) {
        route(path, _ -> page.answer());
    }

    private void route(String path, Function<HttpExchange, Answer> page) {
        server.createContext(path, exchange -> send(exchange, respond(exchange, false, page)));
    }

    /// Adds a route that only local clients may read; see [OwnMachine].
    private void own(String path, Function<HttpExchange, Answer> page) {
        server.createContext(path, exchange -> send(exchange, respond(exchange, true, page)));
    }

    private Answer respond(
            HttpExchange exchange, boolean ownMachineOnly, Function<HttpExchange, Answer> page) {
        boolean isPublic =
                !ownMachineOnly && !exchange.getLocalAddress().getAddress().isLoopbackAddress();
        var headers = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (!path(exchange).equals(exchange.getHttpContext().getPath())) {
            return notFound();
        }
        if (ownMachineOnly && !OwnMachine.asks(exchange)) {
            return new Answer(403, TEXT, OwnMachine.REFUSAL);
        }
        if (!headers.stream().allMatch(host -> hosts.accepts(host, isPublic))) {
            return new Answer(403, TEXT, AllowedHosts.REJECTION);
        }
        if (!started.isDone()) {
            return path(exchange).equals("/livez")
                    ? new Answer(200, TEXT, "ok\n")
                    : new Answer(503, TEXT, "This node is starting or waiting for other nodes.\n");
        }
        return of(() -> page.apply(exchange));
    }

    private NodeView node() {
        return started.join();
    }

    private static Answer json(String lines) {
        return new Answer(200, SegmentPage.CONTENT_TYPE, lines);
    }

    private Answer oneByOne(Page page) {
        atWork.lock();
        try {
            return page.answer();
        } finally {
            atWork.unlock();
        }
    }

    private static String path(HttpExchange exchange) {
        return exchange.getRequestURI().getPath();
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    private static Answer of(Page page) {
        try {
            return page.answer();
        } catch (RuntimeException | Error e) {
            LOGGER.atError().setCause(e).log("admin request failed");
            return new Answer(500, TEXT, "The request failed: %s%n".formatted(e.getMessage()));
        }
    }

    private static Answer notFound() {
        return new Answer(
                404,
                TEXT,
                "Not found. The routes are /livez, /readyz, /safe-to-stop, /metrics, /clients, /admins, /denials, /expiring, /segments?topic=NAME, /groups?group=NAME and /past?group=NAME.\n");
    }

    private Answer metrics(HttpExchange exchange) {
        var page = metrics.join().scrape(exchange.getRequestHeaders().getFirst("Accept"));
        return new Answer(200, page.contentType(), page.body(), page.length());
    }

    private Answer segments(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(TOPIC)) {
            return notFound();
        }
        var topic = query.substring(TOPIC.length());
        if (node().image().topic(topic) == null) {
            return new Answer(404, TEXT, "There is no topic %s.%n".formatted(topic));
        }
        var page = SegmentPage.of(node().nodeId(), node().segments(topic));
        return new Answer(200, SegmentPage.CONTENT_TYPE, page);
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

    private Answer story(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(GROUP)) {
            return notFound();
        }
        var story = node().storyOf(query.substring(GROUP.length()));
        return new Answer(200, SegmentPage.CONTENT_TYPE, GroupPage.of(node().nodeId(), story));
    }

    private Answer past(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        if (query == null || !query.startsWith(GROUP)) {
            return notFound();
        }
        if (node().image().featureLevel() < ClusterImage.CONSUMER_GROUPS_LEVEL) {
            return new Answer(
                    409,
                    TEXT,
                    "Offset history is not recorded until every node runs this version and 'moldau cluster upgrade finalize' has been run.\n");
        }
        var past = node().pastOf(query.substring(GROUP.length()));
        return json(PastPage.of(node().nodeId(), past, node().image()));
    }

    private static Answer healthResponse(Health health) {
        return health.isWell()
                ? new Answer(200, TEXT, "ok\n")
                : new Answer(503, TEXT, health.problem() + "\n");
    }

    private Answer safeToStop() {
        var verdict =
                SafeToStop.judge(
                        node().nodeId(),
                        node().image(),
                        node().quorum(),
                        node()::minInsyncReplicas);
        Map<String, Object> map = verdict.asMap();
        return new Answer(verdict.isSafe() ? 200 : 503, JSON, Json.of(map) + "\n");
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        try (exchange) {
            boolean bodyless = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", answer.contentType());
            exchange.sendResponseHeaders(answer.status(), bodyless ? -1 : answer.length());
            if (!bodyless) {
                exchange.getResponseBody().write(answer.body(), 0, answer.length());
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
