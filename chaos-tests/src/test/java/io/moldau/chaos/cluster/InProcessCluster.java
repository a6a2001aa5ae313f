package io.moldau.chaos.cluster;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.FreePorts;
import io.moldau.metadata.UserImage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Three [InProcessNodes] that can be restarted with different settings. Each listener keeps its
/// ports across restarts.
final class InProcessCluster implements AutoCloseable {
    static final int COUNT = 3;

    private final Path directory;
    private final Map<String, List<Integer>> ports = new HashMap<>();
    private final InProcessNodes nodes;
    private final ClusterProcess released = new ClusterProcess();

    /// @param users the users to create at the first start
    InProcessCluster(Path directory, UserImage... users) {
        this.nodes = new InProcessNodes(users);
        this.directory = directory;
    }

    private static List<Integer> freePorts() {
        return Stream.generate(FreePorts::next).limit(COUNT).toList();
    }

    /// Returns the ports of one listener, in node order.
    List<Integer> ports(String listener) {
        return ports.computeIfAbsent(listener, _ -> freePorts());
    }

    /// Returns the node's inter-node port.
    int clusterPort(int index) {
        return nodes.interNodePort(index + 1);
    }

    String bootstrap(String listener) {
        return addresses(ports(listener));
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /// Starts all nodes concurrently, because each waits for the others.
    void start(List<String> listeners, Map<String, String> settings) {
        nodes.startAll(COUNT, id -> settings(id - 1, listeners, settings));
    }

    /// Starts each node as a separate process of another version. Its first restart replaces it
    /// with an in-process node.
    ///
    /// @param executable the other version's executable
    /// @param listener the name of the only listener, which is unsecured
    void startReleased(Path executable, String listener) {
        for (int i = 0; i < COUNT; i++) {
            var launch =
                    Launch.of(executable, directory.resolve("released" + i), ports(listener).get(i))
                            .withArguments("--data", dataDirectory(i))
                            .withOverrides("admin.listen=none");
            for (var setting : nodes.joinSettings(i + 1, COUNT).entrySet()) {
                launch = launch.withOverrides(setting.getKey() + "=" + setting.getValue());
            }
            released.add(launch);
        }
        released.start();
    }

    String dataDirectory(int index) {
        return directory.resolve("node" + index).toString();
    }

    private Map<String, String> settings(
            int index, List<String> listeners, Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put(
                "listeners",
                listeners.stream()
                        .map(name -> name + "://127.0.0.1:" + ports(name).get(index))
                        .collect(Collectors.joining(",")));
        settings.putAll(nodes.joinSettings(index + 1, COUNT));
        settings.put("log.dir", dataDirectory(index));
        return settings;
    }

    /// Performs a rolling restart with new settings.
    ///
    /// @param awaitRecovery blocks until the next node may be stopped
    void rollingRestart(
            List<String> listeners, Map<String, String> settings, Runnable awaitRecovery) {
        for (int i = 0; i < COUNT; i++) {
            stop(i);
            nodes.start(i + 1, settings(i, listeners, settings));
            awaitRecovery.run();
        }
    }

    private void stop(int index) {
        if (index < released.nodes().size()) {
            released.node(index + 1).close();
        }
        nodes.stop(index + 1);
    }

    @Override
    public void close() {
        try (nodes;
                released) {
            stop();
        }
    }

    /// Stops all nodes. They can be started again.
    void stop() {
        for (int i = 0; i < COUNT; i++) {
            stop(i);
        }
    }
}
