package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/// A running three-node cluster with one topic that has replication factor 3 and
/// `min.insync.replicas=2`.
final class ReplicatedTopicCluster implements AutoCloseable {
    static final String TOPIC = "ledger";

    /// The longest time for which a partition may acknowledge nothing when one node fails or stops.
    /// It is below Kafka's default `broker.session.timeout.ms` of 9 s, and leaves a margin for a
    /// busy machine.
    static final Duration GAP_MAX = Duration.ofSeconds(8);

    private static final int NODES = 3;

    private final ClusterProcess cluster;
    private final ClusterView view;
    private final int partitions;

    private ReplicatedTopicCluster(ClusterProcess cluster, ClusterView view, int partitions) {
        this.cluster = cluster;
        this.view = view;
        this.partitions = partitions;
    }

    static ReplicatedTopicCluster start(String name, int partitions) {
        return start(
                AcceptanceSupport.cluster(name, NODES, "group.initial.rebalance.delay.ms=0"),
                partitions);
    }

    /// @param cluster a three-node cluster that has not been started
    static ReplicatedTopicCluster start(ClusterProcess cluster, int partitions) {
        var fixture =
                new ReplicatedTopicCluster(
                        cluster, new ClusterView(cluster.bootstrap()), partitions);
        try {
            cluster.start();
            fixture.view.awaitNodes(NODES);
            AcceptanceSupport.clients(cluster)
                    .createTopic(
                            new NewTopic(TOPIC, partitions, (short) NODES)
                                    .configs(Map.of("min.insync.replicas", "2")));
            return fixture;
        } catch (RuntimeException e) {
            fixture.close();
            throw e;
        }
    }

    ClusterView view() {
        return view;
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    int size() {
        return cluster.nodes().size();
    }

    /// @param id the node ID, starting at 1
    BrokerProcess node(int id) {
        return cluster.node(id);
    }

    URI adminUri(int id) {
        return cluster.adminUri(id);
    }

    void awaitFullIsr() {
        view.awaitFullIsr(TOPIC);
    }

    /// Returns the files of all nodes' journals, which a release below feature level 20 would
    /// ignore.
    List<Path> journalFiles() throws IOException {
        var files = new ArrayList<Path>();
        for (var node : cluster.nodes()) {
            try (var entries = Files.newDirectoryStream(node.data(), "*.journal")) {
                entries.forEach(files::add);
            }
        }
        return files;
    }

    /// Checks the topic's contents against the producers' acknowledgements. The producers must be
    /// closed.
    void verifyDelivery(IdempotentProducers producers) {
        assertThat(producers.failures()).isEmpty();
        var history = new ArrayList<>(producers.history());
        history.addAll(ProducedRecordReader.readBack(bootstrap(), TOPIC, partitions));
        assertThat(DeliveryChecker.check(history)).isEmpty();
    }

    @Override
    public void close() {
        view.close();
        cluster.close();
    }
}
