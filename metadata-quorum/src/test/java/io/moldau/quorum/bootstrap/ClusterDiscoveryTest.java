package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ClusterDiscoveryTest {
    private static final int ROUNDS_TO_CONVERGE = 5;
    private static final String ABC = "a,b,c";
    private static final long SEED = 7;

    private final DiscoverySimulation simulation = new DiscoverySimulation(SEED);

    private static Set<InitialMembership> clusters(DiscoverySimulation.Node... nodes) {
        return Stream.of(nodes)
                .map(node -> node.initialMembership().orElseThrow())
                .collect(Collectors.toSet());
    }

    /// Varies the start order, the delays between starts, and whether each list includes the node
    /// itself.
    @Property(tries = 500)
    void listedNodesFormExactlyOneCluster(@ForAll long seed) {
        // given
        var random = new Random(seed);
        var seeded = new DiscoverySimulation(seed);
        var names = new ArrayList<>(List.of("a", "b", "c"));
        Collections.shuffle(names, random);
        boolean all = random.nextBoolean();

        // when
        var nodes = new ArrayList<DiscoverySimulation.Node>();
        for (var name : names) {
            var join =
                    all
                            ? ABC
                            : Stream.of("a", "b", "c")
                                    .filter(other -> !other.equals(name))
                                    .collect(Collectors.joining(","));
            nodes.add(seeded.start(name, join));
            seeded.runRounds(random.nextInt(3));
        }
        seeded.runRounds(ROUNDS_TO_CONVERGE);

        // then
        var cluster = clusters(nodes.toArray(DiscoverySimulation.Node[]::new));
        assertThat(cluster).hasSize(1);
        var voters = cluster.iterator().next().voters();
        assertThat(voters).extracting(ClusterPeer::nodeId).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(voters)
                .allMatch(voter -> voter.nodeId() == voter.address().host().charAt(0) - 'a' + 1);
    }

    /// Nodes crash during discovery and restart with or without their disks.
    @Property(tries = 500)
    void oneListFormsAtMostOneClusterDespiteCrashes(@ForAll long seed) {
        // given
        var random = new Random(seed);
        var seeded = new DiscoverySimulation(seed);
        var nodes = new ArrayList<DiscoverySimulation.Node>();
        for (var name : List.of("a", "b", "c")) {
            nodes.add(seeded.start(name, ABC));
        }

        // when
        for (int step = 0; step < 10; step++) {
            int victim = random.nextInt(3);
            nodes.get(victim).stop();
            seeded.runRounds(random.nextInt(2));
            if (random.nextInt(4) == 0) {
                nodes.set(victim, seeded.start("abc".substring(victim, victim + 1), ABC));
            } else {
                nodes.get(victim).restart();
            }
        }
        seeded.runRounds(ROUNDS_TO_CONVERGE);

        // then
        assertThat(nodes)
                .flatExtracting(node -> node.initialMembership().stream().toList())
                .extracting(InitialMembership::clusterId)
                .hasSizeGreaterThan(0)
                .satisfies(ids -> assertThat(Set.copyOf(ids)).hasSize(1));
        assertThat(nodes)
                .filteredOn(node -> node.initialMembership().isEmpty())
                .allMatch(node -> node.result() instanceof DiscoveryResult.Join);
    }

    @Test
    void waitsForAMissingNodeAndReportsItsAddress() {
        // given
        var a = simulation.start("a", ABC);
        var b = simulation.start("b", ABC);

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        assertThat(a.initialMembership()).isEmpty();
        assertThat(b.initialMembership()).isEmpty();
        assertThat(a.pendingReason())
                .contains("c:9094 (connection refused)")
                .doesNotContain("b:9094");
    }

    @Test
    void advisesAnotherListenAddressOnlyForAnotherMachine() {
        var local = simulation.start("127.0.0.1", "127.0.0.1,127.0.0.2");
        var remote = simulation.start("a", "a,b");

        simulation.runRounds(ROUNDS_TO_CONVERGE);

        assertThat(local.pendingReason()).contains("127.0.0.2").doesNotContain("cluster.listen");
        assertThat(remote.pendingReason()).contains("cluster.listen");
    }

    @Test
    void aNodeMayBeListedUnderSeveralAddresses() {
        // given
        var a = simulation.start("a,10.0.0.1,localhost:9094", "localhost,b,10.0.0.3");
        var b = simulation.start("b,10.0.0.2", "10.0.0.1,10.0.0.2,b,c");
        var c = simulation.start("c,10.0.0.3", ABC);

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        assertThat(clusters(a, b, c)).hasSize(1);
        assertThat(a.initialMembership().orElseThrow().voters()).hasSize(3);
    }

    @Test
    void aFourthNodeWithTheSameListJoins() {
        // given
        var d = simulation.start("d", ABC);
        simulation.runRounds(1);
        var initialVoters =
                List.of(
                        simulation.start("a", ABC),
                        simulation.start("b", ABC),
                        simulation.start("c", ABC));

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        var cluster = clusters(initialVoters.toArray(DiscoverySimulation.Node[]::new));
        assertThat(cluster).hasSize(1);
        assertThat(d.result())
                .isInstanceOfSatisfying(
                        DiscoveryResult.Join.class,
                        join ->
                                assertThat(join.clusterId())
                                        .isEqualTo(cluster.iterator().next().clusterId()));
    }

    @Test
    void threeOfFiveNodesAreInitialVotersAndTheOthersJoin() {
        var all = "a,b,c,d,e";
        var nodes = Stream.of(all.split(",", -1)).map(name -> simulation.start(name, all)).toList();

        simulation.runRounds(ROUNDS_TO_CONVERGE);

        assertThat(nodes).filteredOn(node -> node.initialMembership().isPresent()).hasSize(3);
        assertThat(nodes)
                .filteredOn(node -> node.result() instanceof DiscoveryResult.Join)
                .hasSize(2);
    }

    @Test
    void aNodeThatCrashedDuringBootstrapIsAnInitialVoterAfterARestart() {
        // given
        var nodes =
                List.of(
                        simulation.start("a", ABC),
                        simulation.start("b", ABC),
                        simulation.start("c", ABC));
        simulation.runRounds(1);
        for (int round = 0;
                nodes.stream().allMatch(node -> node.initialMembership().isEmpty());
                round++) {
            assertThat(round).isLessThan(ROUNDS_TO_CONVERGE);
            simulation.runRounds(1);
        }
        var late = nodes.stream().filter(node -> node.initialMembership().isEmpty()).findFirst();
        late.ifPresent(DiscoverySimulation.Node::stop);
        simulation.runRounds(2);

        // when
        late.ifPresent(DiscoverySimulation.Node::restart);
        simulation.runRounds(1);

        // then
        assertThat(clusters(nodes.toArray(DiscoverySimulation.Node[]::new))).hasSize(1);
    }

    @Test
    void aListedNodeWithAWipedDiskJoinsAsANewNode() {
        // given
        var b = simulation.start("b", ABC);
        var c = simulation.start("c", ABC);
        simulation.start("a", ABC);
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // when
        var wiped = simulation.start("a", ABC);
        simulation.runRounds(1);

        // then
        assertThat(clusters(b, c)).hasSize(1);
        assertThat(wiped.result()).isInstanceOf(DiscoveryResult.Join.class);
    }

    @Test
    void joinsASingleNodeClusterBeforeAllAddressesHaveResponded() {
        // given
        simulation.startStandalone("a", "first");

        // when
        var b = simulation.start("b", ABC);
        simulation.runRounds(1);

        // then
        assertThat(b.result())
                .isEqualTo(new DiscoveryResult.Join("first", DiscoverySimulation.at("a")));
    }

    @Test
    void rejectsANodeOfAnotherClusterAndReportsBothIds() {
        // given
        simulation.startStandalone("a", "mine");

        // when
        var foreign = simulation.start("b", ABC, OptionalInt.empty(), Optional.of("theirs"));
        simulation.runRounds(1);

        // then
        assertThat(foreign.result())
                .isInstanceOfSatisfying(
                        DiscoveryResult.Reject.class,
                        rejection -> {
                            assertThat(rejection.otherCluster()).isTrue();
                            assertThat(rejection.message()).contains("mine", "theirs", "a:9094");
                        });
    }

    @Test
    void rejectsAListThatSpansTwoClusters() {
        // given
        simulation.startStandalone("a", "one");
        simulation.startStandalone("b", "other");

        // when
        var c = simulation.start("c", ABC);
        simulation.runRounds(1);

        // then
        assertThat(c.result())
                .isInstanceOfSatisfying(
                        DiscoveryResult.Reject.class,
                        rejection -> assertThat(rejection.message()).contains("one", "other"));
    }

    @Test
    void doesNotBootstrapWhileTheListsDisagree() {
        // given
        var a = simulation.start("a", "a,b");
        var b = simulation.start("b", ABC);
        var c = simulation.start("c", ABC);

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        assertThat(List.of(a, b, c)).allMatch(node -> node.initialMembership().isEmpty());
        assertThat(List.of(a, b, c))
                .anyMatch(node -> node.pendingReason().contains("the same cluster.join"));
        assertThat(a.pendingReason())
                .contains("a:9094,b:9094,c:9094")
                .contains("this node lists a:9094,b:9094");
    }

    @Test
    void keepsConfiguredNodeIds() {
        // given
        var a = simulation.start("a", ABC);
        var b = simulation.start("b", ABC, OptionalInt.of(1), Optional.empty());
        var c = simulation.start("c", ABC, OptionalInt.of(7), Optional.of("named"));

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        var cluster = clusters(a, b, c).iterator().next();
        assertThat(cluster.clusterId()).isEqualTo("named");
        assertThat(cluster.voter(a.directoryId).orElseThrow().nodeId()).isEqualTo(2);
        assertThat(cluster.voter(b.directoryId).orElseThrow().nodeId()).isEqualTo(1);
        assertThat(cluster.voter(c.directoryId).orElseThrow().nodeId()).isEqualTo(7);
    }

    @Test
    void rejectsADuplicateNodeId() {
        // given
        var a = simulation.start("a", ABC, OptionalInt.of(1), Optional.empty());
        var b = simulation.start("b", ABC, OptionalInt.of(1), Optional.empty());

        // when
        simulation.runRounds(ROUNDS_TO_CONVERGE);

        // then
        assertThat(List.of(a, b)).allMatch(node -> node.result() instanceof DiscoveryResult.Reject);
    }
}
