package io.moldau.broker.app;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/// A cluster of the real nodes 1, 2 and 3 in the test's process.
final class ThreeNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path root;
    private final Map<String, String> settings;
    private final IntFunction<List<Path>> logDirs;
    private final InProcessNodes nodes = new InProcessNodes();

    /// @param root receives the nodes' metadata directories
    ThreeNodes(Path root, Map<String, String> settings, IntFunction<List<Path>> logDirs)
            throws IOException {
        this.root = root;
        this.settings = settings;
        this.logDirs = logDirs;
        nodes.startAll(3, this::settings);
        try (var admin = DataFixture.admin(get(1))) {
            await().atMost(TIMEOUT).until(() -> admin.describeCluster().nodes().get().size() == 3);
        }
    }

    BrokerNode get(int id) {
        return nodes.node(id);
    }

    void allowOverdueRequests() {
        nodes.allowOverdueRequests();
    }

    void stop(int id) {
        nodes.stop(id);
    }

    void kill(int id) {
        nodes.kill(id);
    }

    void start(int id) {
        nodes.start(id, settings(id));
    }

    private Map<String, String> settings(int id) {
        var all = new HashMap<>(settings);
        all.put("node.id", Integer.toString(id));
        all.put("metadata.log.dir", root.resolve("metadata" + id).toString());
        all.putAll(nodes.joinSettings(id, 3));
        return DataFixture.settings(all, logDirs.apply(id).toArray(Path[]::new));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
