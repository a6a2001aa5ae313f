package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes bootstrap a cluster or join an existing one, with no manual step to format, elect or
/// register.
@Tag(Tier.FULL)
class BootstrapIT {
    private static final int EXIT_CLUSTER_ID_MISMATCH = 6;
    private static final int PARTITIONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int ROUNDS = Integer.getInteger("moldau.bootstrap.rounds", 1);

    private final ClusterProcess cluster = new ClusterProcess();

    @AfterEach
    void stopAll() {
        cluster.kill();
    }

    /// Allocates the inter-node ports of a set of nodes and builds their launch configurations.
    private static final class NodeLayout {
        private final String name;
        private final List<Integer> ports;

        NodeLayout(String name, int size) {
            this.name = name;
            this.ports =
                    IntStream.range(0, size)
                            .map(_ -> AcceptanceSupport.freePort())
                            .boxed()
                            .toList();
        }

        String address(int id) {
            return "127.0.0.1:" + ports.get(id - 1);
        }

        String allAddresses() {
            return IntStream.rangeClosed(1, ports.size())
                    .mapToObj(this::address)
                    .collect(Collectors.joining(","));
        }

        Launch node(int id) {
            return AcceptanceSupport.launch(name + "-" + id)
                    .withOverrides("cluster.listen=" + address(id), "admin.listen=none");
        }

        Launch joining(int id, String join) {
            return node(id).withArguments("--join", join);
        }
    }

    /// Starts three nodes that list each other, one at a time or all at once. The test does not
    /// wait for a node to serve before it starts the next.
    @ParameterizedTest
    @ValueSource(strings = {"1 2 3", "3 1 2", "123"})
    void threeNodesBootstrapInAnyOrder(String order) {
        for (int round = 0; round < ROUNDS; round++) {
            var layout = new NodeLayout("order-" + order.replace(' ', '-') + "-" + round, 3);
            var nodes =
                    IntStream.rangeClosed(1, 3)
                            .mapToObj(id -> cluster.add(layout.joining(id, layout.allAddresses())))
                            .toList();

            // when
            long startNanos = System.nanoTime();
            for (char id : order.replace(" ", "").toCharArray()) {
                nodes.get(id - '1').launch();
                if (order.contains(" ")) {
                    awaitDiscovery(nodes.get(id - '1'));
                }
            }
            nodes.forEach(BrokerProcess::awaitServing);
            var elapsed = Duration.ofNanos(System.nanoTime() - startNanos);

            // then
            try (var view = new ClusterView(nodes.getFirst().bootstrap())) {
                view.awaitNodes(3);
                assertThat(quorum(view).voters()).hasSize(3);
                assertReplicates(view, nodes);
            }
            System.out.printf("start order %s: %s ms%n", order, elapsed.toMillis());
            stopAll();
        }
    }

    /// Waits until the node is discovering its peers or, if it is the last one, serving.
    private static void awaitDiscovery(BrokerProcess broker) {
        await("the node starts peer discovery")
                .atMost(TIMEOUT)
                .until(() ->
                        broker.logText().contains("waiting for the cluster")
                                || broker.logText().contains("serving"));
    }

    private static QuorumInfo quorum(ClusterView view) {
        return TestClients.get(view.admin().describeMetadataQuorum().quorumInfo());
    }

    /// Asserts that records produced through one node reach three replicas and are readable through
    /// another node.
    private static void assertReplicates(ClusterView view, List<BrokerProcess> nodes) {
        TestClients.of(nodes.get(1).bootstrap())
                .createTopic(new NewTopic("orders", PARTITIONS, (short) 3));
        try (var producers =
                new IdempotentProducers(nodes.get(2).bootstrap(), "orders", PARTITIONS)) {
            producers.start(1);
            await().atMost(TIMEOUT).until(() -> producers.acknowledgedCount() > 100);
            assertThat(producers.failures()).isEmpty();
        }
        view.awaitFullIsr("orders");
        assertThat(
                        ProducedRecordReader.readBack(
                                nodes.getFirst().bootstrap(), "orders", PARTITIONS))
                .isNotEmpty();
    }

    @Test
    void singleNodeClusterGrowsToFiveUnderLoad() {
        // given
        var layout = new NodeLayout("growth", 5);
        var first = cluster.add(layout.node(1));
        first.start();
        TestClients.of(first.bootstrap()).createTopic("ledger", PARTITIONS);

        // when
        var producers = new IdempotentProducers(first.bootstrap(), "ledger", PARTITIONS);
        try (producers;
                var view = new ClusterView(first.bootstrap())) {
            producers.start(1);
            for (int id = 2; id <= 5; id++) {
                producers.burst(5_000);
                cluster.add(layout.joining(id, layout.address(1))).start();
                view.awaitNodes(id);
                if (id == 3) {
                    awaitVoters(view, 3);
                }
            }

            // then
            awaitVoters(view, 5);
            assertReplicates(view, cluster.nodes());
            assertThat(producers.failures()).isEmpty();
        }
        var history = new ArrayList<>(producers.history());
        history.addAll(ProducedRecordReader.readBack(first.bootstrap(), "ledger", PARTITIONS));
        assertThat(DeliveryChecker.check(history)).isEmpty();
    }

    private static void awaitVoters(ClusterView view, int count) {
        await(count + " voters")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> quorum(view).voters().size() == count);
    }

    @Test
    void nodeWithAWipedDiskRejoinsAutomatically() throws Exception {
        // given
        var layout = new NodeLayout("wiped", 3);
        IntStream.rangeClosed(1, 3)
                .forEach(id -> cluster.add(layout.joining(id, layout.allAddresses())).launch());
        cluster.nodes().forEach(BrokerProcess::awaitServing);
        try (var view = new ClusterView(cluster.node(1).bootstrap())) {
            view.awaitNodes(3);
            assertReplicates(view, cluster.nodes());
            var before =
                    ProducedRecordReader.readBack(
                            cluster.node(1).bootstrap(), "orders", PARTITIONS);
            var wiped = cluster.node(2);
            wiped.kill();
            deleteDataDirectory(wiped);

            // when
            wiped.start();

            // then
            view.awaitNodes(3);
            view.awaitFullIsr("orders");
            awaitVoters(view, 3);
            assertThat(quorum(view).voters())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .containsExactlyInAnyOrder(1, 2, 3);
            assertThat(ProducedRecordReader.readBack(wiped.bootstrap(), "orders", PARTITIONS))
                    .hasSameSizeAs(before);
        }
    }

    private static void deleteDataDirectory(BrokerProcess broker) throws IOException {
        try (var files = Files.walk(broker.data())) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void nodeOfAnotherClusterIsRejectedWithBothClusterIds() {
        // given
        var local = new NodeLayout("home", 1);
        var foreign = new NodeLayout("foreign", 1);
        var member = cluster.add(local.node(1));
        member.start();
        var launch = foreign.node(1);
        var foreignNode = cluster.add(launch);
        foreignNode.start();
        var ids = List.of(clusterId(member), clusterId(foreignNode));
        foreignNode.stop();

        // when
        var restarted = cluster.add(launch.withArguments("--join", local.address(1)));

        // then
        assertThatThrownBy(restarted::start)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("status " + EXIT_CLUSTER_ID_MISMATCH)
                .hasMessageContaining(ids.get(0))
                .hasMessageContaining(ids.get(1));
    }

    private static String clusterId(BrokerProcess broker) {
        try (var view = new ClusterView(broker.bootstrap())) {
            return TestClients.get(view.admin().describeCluster().clusterId());
        }
    }

    @Test
    void nodeLogsThePeersThatHaveNotResponded() throws Exception {
        // given
        var layout = new NodeLayout("waiting", 3);
        var first = cluster.add(layout.joining(1, layout.allAddresses()));

        // when
        first.launch();

        // then
        await().atMost(TIMEOUT).until(() -> first.logText().contains(layout.address(3)));
        assertThat(first.logText()).contains("have not responded").contains(layout.address(2));
        assertThat(first.isAlive()).isTrue();
        assertThat(first.stop()).isZero();
    }

    private static void awaitRunning(BrokerProcess broker) {
        await("the node is running and has a log file")
                .atMost(TIMEOUT)
                .until(() -> Files.exists(broker.log()) && broker.isAlive());
    }

    /// Kills all nodes with `kill -9`, as in a power failure. They must form the cluster again
    /// regardless of the start order.
    @Test
    void clusterRecoversAfterAllNodesAreKilled() throws Exception {
        // given
        var layout = new NodeLayout("blackout", 3);
        IntStream.rangeClosed(1, 3)
                .forEach(id -> cluster.add(layout.joining(id, layout.allAddresses())).launch());
        cluster.nodes().forEach(BrokerProcess::awaitServing);
        try (var view = new ClusterView(cluster.node(1).bootstrap())) {
            view.awaitNodes(3);
            assertReplicates(view, cluster.nodes());
        }
        var records =
                ProducedRecordReader.readBack(cluster.node(1).bootstrap(), "orders", PARTITIONS)
                        .size();
        cluster.nodes().forEach(BrokerProcess::kill);

        // when
        cluster.node(3).launch();
        awaitRunning(cluster.node(3));
        cluster.node(1).launch();
        cluster.node(2).launch();
        cluster.nodes().forEach(BrokerProcess::awaitServing);

        // then
        try (var view = new ClusterView(cluster.node(1).bootstrap())) {
            view.awaitNodes(3);
            view.awaitFullIsr("orders");
        }
        assertThat(ProducedRecordReader.readBack(cluster.node(2).bootstrap(), "orders", PARTITIONS))
                .hasSize(records);
    }
}
