package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.cli.TestCommands;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.UserImage;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.testing.TestClients;
import io.moldau.testing.TestShards;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;

/// Nodes in the test's process, numbered from 1. A node's number is its id only if its settings
/// have that `node.id`. Closing kills the running nodes. Thread-safe. [TestNodes] has the usual
/// settings.
///
/// By default a node is standalone, and has a plaintext listener on a free loopback port and no
/// admin endpoint. Its settings must name its data directory. Unless they set `num.io.threads`, its
/// number of shards is drawn from the name of the test class.
public final class InProcessNodes implements AutoCloseable {
    /// The options of a normal start.
    public static final StartOptions OPTIONS = StartOptions.of(() -> {});

    private static final long START_TIMEOUT_S = 240;

    private final List<UserImage> users;
    private final Map<Integer, Integer> interNodePorts = new ConcurrentHashMap<>();
    private final Map<Integer, BrokerNode> nodes = new ConcurrentHashMap<>();
    private final Set<BrokerNode> started = ConcurrentHashMap.newKeySet();
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();
    private final Map<Integer, IntFunction<Map<String, String>>> settingSources =
            new ConcurrentHashMap<>();
    private final OffsetClock clock;
    private volatile Locale localeToRestore;
    private volatile Map<String, String> clientSecurity = Map.of();
    private volatile boolean isStandalone;

    private volatile boolean mayDelayResponses;

    private record OffsetClock(Clock base, AtomicLong offsetMs) implements Clock {
        @Override
        public long wallMs() {
            return base.wallMs() + offsetMs.get();
        }

        @Override
        public long monotonicNanos() {
            return base.monotonicNanos();
        }
    }

    /// @param users the users to create if they do not exist
    public InProcessNodes(UserImage... users) {
        this(Clock.system(), users);
    }

    public InProcessNodes(Clock clock, UserImage... users) {
        this.clock = new OffsetClock(clock, new AtomicLong());
        this.users = List.of(users);
    }

    /// Returns the given settings and the defaults as a node's config.
    public static BrokerConfig config(Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.putIfAbsent("listeners", "PLAINTEXT://127.0.0.1:0");
        all.putIfAbsent("admin.listen", "none");
        // With KRaft settings, the controller listener determines the inter-node address.
        if (!all.containsKey("controller.listener.names")) {
            all.putIfAbsent("cluster.listen", "127.0.0.1:0");
        }
        return BrokerConfig.load(SettingSources.of(all));
    }

    /// Starts one node, which the caller closes.
    public static BrokerNode startNode(Map<String, String> settings) {
        return startNode(settings, List.of());
    }

    public static BrokerNode startNode(Map<String, String> settings, List<UserImage> users) {
        return startNode(settings, users, Clock.system(), OPTIONS);
    }

    public static BrokerNode startNode(
            Map<String, String> settings,
            List<UserImage> users,
            Clock clock,
            StartOptions options) {
        return BrokerNode.start(config(withShards(settings, 1)), users, clock, options);
    }

    private static Map<String, String> withShards(Map<String, String> settings, int number) {
        var all = new HashMap<>(settings);
        all.computeIfAbsent(
                "num.io.threads", _ -> Integer.toString(TestShards.drawFor(testName(), number)));
        return all;
    }

    /// Returns the name of the outermost test class that has called this method.
    private static String testName() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames ->
                        frames.map(frame -> frame.getDeclaringClass().getNestHost())
                                .filter(type -> type.getName().matches("io\\.moldau\\..*(Test|IT)"))
                                .map(Class::getSimpleName)
                                .reduce("test", (_, outer) -> outer));
    }

    /// Returns the settings with which a node forms a cluster with the nodes 1 to `count`.
    public Map<String, String> joinSettings(int number, int count) {
        var peers =
                IntStream.rangeClosed(1, count)
                        .mapToObj(peer -> "127.0.0.1:" + interNodePort(peer))
                        .collect(Collectors.joining(","));
        return Map.of(
                "cluster.listen", "127.0.0.1:" + interNodePort(number), "cluster.join", peers);
    }

    /// Returns the inter-node port in [#joinSettings], which is the same after a restart.
    public int interNodePort(int number) {
        return interNodePorts.computeIfAbsent(number, _ -> FreePorts.next());
    }

    /// Starts or restarts a node and waits until it serves requests.
    public void start(int number, Map<String, String> settings) {
        start(number, settings, OPTIONS);
    }

    public void start(int number, Map<String, String> settings, StartOptions options) {
        var node = startNode(withShards(settings, number), users, clock, options);

        nodes.put(number, node);
        started.add(node);
        running.add(number);
    }

    /// Restarts a node of [#startAll], and asks the function of that call for its settings again.
    public void start(int number) {
        start(number, settingSources.get(number).apply(number));
    }

    /// Starts node 1 as the only one. Closing then shuts it down cleanly.
    InProcessNodes startStandalone(Map<String, String> settings) {
        isStandalone = true;
        start(1, settings);
        return this;
    }

    /// Starts the nodes 1 to `count` concurrently.
    public void startAll(int count, IntFunction<Map<String, String>> settings) {
        startAll(IntStream.rangeClosed(1, count), settings);
    }

    /// Starts nodes concurrently, because each waits for the others.
    ///
    /// @param settings is called on the caller's thread
    public void startAll(IntStream numbers, IntFunction<Map<String, String>> settings) {
        var starts =
                numbers.mapToObj(
                                number -> {
                                    settingSources.put(number, settings);
                                    return startAsync(
                                            number, withShards(settings.apply(number), number));
                                })
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(starts).orTimeout(START_TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    private CompletableFuture<Void> startAsync(int number, Map<String, String> settings) {
        return CompletableFuture.runAsync(
                () -> start(number, settings), Thread::startVirtualThread);
    }

    /// Returns the node of the most recent start, even if it has stopped.
    public BrokerNode node(int number) {
        return nodes.get(number);
    }

    public MetadataQuorum quorum(int number) {
        return node(number).quorum();
    }

    /// Returns the address of the first listener of the first running node.
    public String bootstrap() {
        return address(node(running.stream().min(Integer::compare).orElse(1)));
    }

    /// Returns the address of a node's first listener.
    public static String address(BrokerNode node) {
        return "127.0.0.1:" + node.listeners().getFirst().port();
    }

    /// Sets the locale as `Main` does, until these nodes are closed. Kafka's SCRAM client would use
    /// the digits of the tests' locale.
    void useRootLocale() {
        localeToRestore = Locale.getDefault();
        Locale.setDefault(Locale.ROOT);
    }

    /// Adds these settings to those of all later [#clients()].
    void authenticateClients(Map<String, String> settings) {
        clientSecurity = settings;
    }

    public TestClients clients() {
        return TestClients.of(bootstrap()).with(clientSecurity);
    }

    /// Returns clients that bootstrap from the first listener of one node.
    public TestClients clients(int number) {
        return TestClients.of(address(node(number))).with(clientSecurity);
    }

    public TestCommands commands() {
        return new TestCommands(bootstrap());
    }

    /// Returns a client of a node's admin API, without credentials.
    public ApiTestClient api(int number) {
        return new ApiTestClient(
                URI.create(node(number).adminUrl().orElseThrow()).getPort(),
                Map.of(),
                SocketFactory.getDefault());
    }

    /// Returns the lines of the page `/metrics` of node 1.
    public List<String> metrics() throws IOException {
        try (var page =
                URI.create("http://127.0.0.1:%s/metrics".formatted(api(1).port()))
                        .toURL()
                        .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /// Returns true once the nodes 1 to `count` know that they all may lead, and that their cluster
    /// has the newest feature level.
    public boolean areReady(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> node(number).image())
                .allMatch(image ->
                        image.featureLevel() == FeatureLevel.NEWEST
                                && image.nodes().values().stream()
                                                .filter(NodeImage::eligible)
                                                .count()
                                        == count);
    }

    /// Returns the offset that is added to the wall clock of all nodes, for a test to change.
    public AtomicLong clockOffsetMs() {
        return clock.offsetMs();
    }

    public void advanceClock(Duration duration) {
        clockOffsetMs().addAndGet(duration.toMillis());
    }

    /// Performs a controlled shutdown of a node, if it is running.
    public void stop(int number) {
        if (running.remove(number)) {
            node(number).close();
        }
    }

    /// Stops a node, if it is running, so that the others observe a crash.
    public void kill(int number) {
        if (running.remove(number)) {
            node(number).closeAbruptly();
        }
    }

    /// Declares that a fault, such as a hung disk, may delay the responses of the nodes.
    public void allowOverdueRequests() {
        mayDelayResponses = true;
    }

    /// @throws AssertionError if a request had no response long after its deadline
    @Override
    public void close() {
        if (localeToRestore != null) {
            Locale.setDefault(localeToRestore);
        }
        List.copyOf(running).parallelStream().forEach(isStandalone ? this::stop : this::kill);
        for (var node : started) {
            if (!mayDelayResponses && node.overdueRequests() > 0) {
                throw new AssertionError(
                        "node %s with %s shards had %s overdue requests"
                                .formatted(
                                        node.nodeId(),
                                        node.config().shardCount(),
                                        node.overdueRequests()));
            }
        }
    }
}
