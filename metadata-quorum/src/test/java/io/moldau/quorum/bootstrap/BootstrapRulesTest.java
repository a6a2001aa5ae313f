package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BootstrapRulesTest {
    private static final BootstrapRules PARTIAL = new BootstrapRules("servers", false, true, 0);
    private static final BootstrapRules BROKER = new BootstrapRules("servers", true, true, 0);

    /// Every list contains one common node and a random subset of the others.
    @Test
    void overlappingPartialListsGiveExactlyOneCluster() {
        for (long seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var simulation = new DiscoverySimulation(seed);
            var nodes = new ArrayList<DiscoverySimulation.Node>();
            for (var name : List.of("a", "b", "c", "d", "e")) {
                var list = new ArrayList<>(List.of("c"));
                Stream.of("a", "b", "d", "e")
                        .filter(_ -> random.nextInt(3) == 0)
                        .forEach(list::add);
                nodes.add(simulation.start(name, String.join(",", list), PARTIAL));
                simulation.runRounds(random.nextInt(3));
            }
            simulation.runRounds(12);

            assertThat(nodes.stream().flatMap(node -> node.initialMembership().stream()).distinct())
                    .as("seed %s", seed)
                    .hasSize(1);
            assertThat(nodes)
                    .as("seed %s", seed)
                    .noneMatch(node -> node.result() instanceof DiscoveryResult.Pending)
                    .noneMatch(node -> node.result() instanceof DiscoveryResult.Reject);
        }
    }

    @Test
    void brokerOnlyNodesNeverBootstrapACluster() {
        var simulation = new DiscoverySimulation(1);
        var first = simulation.start("a", "a,b", BROKER);
        var second = simulation.start("b", "a,b", BROKER);

        simulation.runRounds(10);

        assertThat(first.pendingReason()).contains("process.roles=broker never bootstraps");
        assertThat(second.initialMembership()).isEmpty();
    }

    @Test
    void aListedBrokerIsNotAnInitialVoter() {
        var simulation = new DiscoverySimulation(1);
        var controller = simulation.start("a", "a,b,c");
        var broker = simulation.start("b", "a,b,c", BROKER);
        simulation.start("c", "a,b,c", BROKER);

        simulation.runRounds(10);

        assertThat(controller.initialMembership().orElseThrow().voters())
                .map(ClusterPeer::directoryId)
                .containsExactly(controller.directoryId);
        assertThat(broker.result()).isInstanceOf(DiscoveryResult.Join.class);
    }

    @Test
    void severalVotersAtOneAddressDoNotBootstrapASingleNodeCluster() {
        var simulation = new DiscoverySimulation(1);
        var node =
                simulation.start(
                        "a,alias", "a,alias", new BootstrapRules("voters", false, false, 2));

        simulation.runRounds(10);

        assertThat(node.pendingReason()).contains("lists 2 voters, but its addresses lead to 1");
    }

    @Test
    void separateClustersWithOneIdAreRejected() {
        var simulation = new DiscoverySimulation(1);
        simulation.startStandalone("a", "same");
        simulation.startStandalone("b", "same");
        var node = simulation.start("c", "a,b,c", PARTIAL);

        simulation.runRounds(2);

        assertThat(node.result()).isInstanceOf(DiscoveryResult.Reject.class);
    }

    /// Node 3 was named as lost, but runs at times, without an import. Node 4 is a broker of Kafka.
    @Test
    void onlyTheInitialNodesBootstrapWhetherOrNotALostNodeResponds() {
        for (long seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            var simulation = new DiscoverySimulation(seed);
            var rules =
                    new BootstrapRules(
                            "voters", false, random.nextBoolean(), 3, false, Set.of(1, 2));
            var nodes = new ArrayList<DiscoverySimulation.Node>();
            for (int id : List.of(3, 4, 2, 1)) {
                assertThat(nodes).allMatch(node -> node.initialMembership().isEmpty());
                nodes.add(
                        simulation.start(
                                "n" + id,
                                "n1,n2,n3,n4",
                                OptionalInt.of(id),
                                Optional.empty(),
                                id == 3 ? BootstrapRules.CLUSTER_JOIN : rules));
                simulation.runRounds(random.nextInt(3));
                if (random.nextBoolean()) {
                    nodes.getFirst().stop();
                } else {
                    nodes.getFirst().restart();
                }
            }

            simulation.runRounds(12);

            assertThat(nodes.stream().flatMap(node -> node.initialMembership().stream()).distinct())
                    .as("seed %s", seed)
                    .flatMap(InitialMembership::voters)
                    .map(ClusterPeer::nodeId)
                    .containsExactlyInAnyOrder(1, 2);
            assertThat(nodes.get(1).result()).isInstanceOf(DiscoveryResult.Join.class);
        }
    }
}
