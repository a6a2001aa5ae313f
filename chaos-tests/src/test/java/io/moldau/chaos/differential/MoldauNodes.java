package io.moldau.chaos.differential;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ParallelTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// A Moldau cluster in which each node has a plaintext and a SASL listener.
final class MoldauNodes implements AutoCloseable {
    private final ClusterListenerPorts listeners;
    private final List<BrokerProcess> nodes = new ArrayList<>();

    private MoldauNodes(ClusterListenerPorts listeners) {
        this.listeners = listeners;
    }

    /// Starts the nodes without waiting for them.
    ///
    /// @param settings the settings of every node, as `key=value`
    static MoldauNodes launch(String name, int count, List<String> settings) {
        var cluster = new MoldauNodes(ClusterListenerPorts.free(count));
        var peers =
                IntStream.range(0, count)
                        .mapToObj(_ -> "127.0.0.1:" + AcceptanceSupport.freePort())
                        .toList();
        for (int i = 0; i < count; i++) {
            var home = AcceptanceSupport.launch(name + "/node-" + (i + 1)).home();
            int port = cluster.listeners.plaintext().get(i);
            var launch =
                    BrokerProcess.Launch.bare(AcceptanceSupport.executable(), home, port, Map.of())
                            .withArguments("--data", home.resolve("data").toString())
                            .withArguments("--join", String.join(",", peers))
                            .withOverrides(
                                    "node.id=" + (i + 1),
                                    "cluster.listen=" + peers.get(i),
                                    "admin.listen=none",
                                    "listeners=PLAINTEXT://127.0.0.1:%s,SASL_PLAINTEXT://127.0.0.1:%s"
                                            .formatted(port, cluster.listeners.sasl().get(i)))
                            .withOverrides(settings.toArray(String[]::new));
            cluster.nodes.add(BrokerProcess.of(launch));
        }
        cluster.nodes.forEach(BrokerProcess::launch);
        return cluster;
    }

    ClusterListenerPorts awaitServing() {
        nodes.forEach(BrokerProcess::awaitServing);
        return listeners;
    }

    @Override
    public void close() {
        ParallelTasks.forEach(
                IntStream.range(0, nodes.size()).boxed().toList(), i -> nodes.get(i).close());
    }
}
