package io.moldau.chaos.workload;

import io.moldau.broker.client.ClusterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.NullMarked;

/// Looks up the coordinators of the workload's groups and transactional ids twice per second,
/// because the client libraries do not reveal them. Thread-safe.
@NullMarked
final class CoordinatorTracker implements AutoCloseable {
    static final int UNKNOWN = -1;

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final WorkloadConfig config;
    private final Map<Key, Integer> nodes = new ConcurrentHashMap<>();
    private final Thread thread = Thread.ofPlatform().name("coordinators").unstarted(this::run);
    private volatile boolean isClosed;

    record Key(CoordinatorType type, String id) {}

    CoordinatorTracker(WorkloadConfig config) {
        this.config = config;
    }

    void start() {
        thread.start();
    }

    /// Returns the last known coordinator, or [#UNKNOWN]. The key is tracked from the first call
    /// on.
    int nodeOf(Key key) {
        return nodes.computeIfAbsent(key, _ -> UNKNOWN);
    }

    /// Returns the coordinator of each tracked key that has one, in ascending order.
    List<Integer> nodes() {
        return nodes.values().stream().filter(node -> node != UNKNOWN).sorted().toList();
    }

    private void run() {
        try (var client =
                new ClusterClient(ClientSettings.coordinatorLookup(config, "coordinators"))) {
            var finder = new CoordinatorFinder(client);
            while (!isClosed) {
                try {
                    lookUp(finder);
                } catch (IOException _) {
                    // The node is down or paused, and the next lookup asks another one.
                }
                Threads.pause(INTERVAL);
            }
        }
    }

    private void lookUp(CoordinatorFinder finder) throws IOException {
        for (var key : List.copyOf(nodes.keySet())) {
            var response = finder.find(key.type(), key.id());
            if (response.errorCode() == Errors.NONE.code()) {
                nodes.put(key, response.nodeId());
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        Threads.join(thread);
    }
}
