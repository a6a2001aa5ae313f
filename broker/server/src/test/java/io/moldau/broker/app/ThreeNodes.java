package io.moldau.broker.app;

import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster of the real nodes 1, 2 and 3 in the test's process.
final class ThreeNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path root;
    private final Map<String, String> settings;
    private final IntFunction<List<Path>> logDirs;
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final Map<Integer, BrokerNode> nodes = new ConcurrentHashMap<>();

    /// @param root receives the nodes' metadata directories
    ThreeNodes(Path root, Map<String, String> settings, IntFunction<List<Path>> logDirs)
            throws IOException {
        this.root = root;
        this.settings = settings;
        this.logDirs = logDirs;
        IntStream.rangeClosed(1, 3).forEach(id -> ports.put(id, FreePorts.next()));
        IntStream.rangeClosed(1, 3)
                .mapToObj(id ->
                        CompletableFuture.runAsync(() -> start(id), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        try (var admin = DataFixture.admin(get(1))) {
            await().atMost(TIMEOUT).until(() -> admin.describeCluster().nodes().get().size() == 3);
        }
    }

    BrokerNode get(int id) {
        return nodes.get(id);
    }

    /// Returns a node, which the caller stops.
    BrokerNode remove(int id) {
        return nodes.remove(id);
    }

    void start(int id) {
        var all = new HashMap<>(settings);
        all.put("node.id", Integer.toString(id));
        all.put("metadata.log.dir", root.resolve("metadata" + id).toString());
        all.put("cluster.listen", "127.0.0.1:" + ports.get(id));
        all.put(
                "cluster.join",
                ports.values().stream()
                        .map(port -> "127.0.0.1:" + port)
                        .collect(Collectors.joining(",")));
        nodes.put(id, DataFixture.start(all, logDirs.apply(id).toArray(Path[]::new)));
    }

    @Override
    public void close() {
        nodes.values().forEach(BrokerNode::closeAbruptly);
    }
}
