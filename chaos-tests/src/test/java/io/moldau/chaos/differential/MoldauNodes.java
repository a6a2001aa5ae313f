package io.moldau.chaos.differential;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ParallelTasks;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A Moldau cluster in which each node has a plaintext and a SASL listener.
final class MoldauNodes implements AutoCloseable {
    private final List<BrokerProcess> nodes;
    private final List<Integer> saslPorts;

    private MoldauNodes(List<BrokerProcess> nodes, List<Integer> saslPorts) {
        this.nodes = nodes;
        this.saslPorts = saslPorts;
    }

    /// Starts the nodes without waiting for them.
    ///
    /// @param settings the settings of every node, as `key=value`
    static MoldauNodes launch(String name, int count, List<String> settings) {
        var saslPorts = Stream.generate(AcceptanceSupport::freePort).limit(count).toList();
        var cluster =
                AcceptanceSupport.cluster(
                        name,
                        count,
                        (id, launch) ->
                                launch.withSecondListener(
                                                "SASL_PLAINTEXT://127.0.0.1:"
                                                        + saslPorts.get(id - 1))
                                        .withOverrides(
                                                "admin.listen=none",
                                                "cluster.secret=0123456789abcdef")
                                        .withOverrides(settings.toArray(String[]::new)));
        cluster.nodes().forEach(BrokerProcess::launch);
        return new MoldauNodes(cluster.nodes(), saslPorts);
    }

    ClusterListenerPorts awaitServing() {
        nodes.forEach(BrokerProcess::awaitServing);
        return new ClusterListenerPorts(
                nodes.stream().map(BrokerProcess::port).toList(), saslPorts);
    }

    @Override
    public void close() {
        ParallelTasks.forEach(
                IntStream.range(0, nodes.size()).boxed().toList(), i -> nodes.get(i).close());
    }
}
