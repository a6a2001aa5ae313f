package io.moldau.quorum.balancer;

import static io.moldau.quorum.balancer.ModelCluster.INTERVAL_MS;
import static io.moldau.quorum.balancer.ModelCluster.MIB;
import static io.moldau.quorum.balancer.ModelCluster.RESTORE_AFTER_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.moldau.metadata.BalancerCommand.CancelDrain;
import io.moldau.metadata.BalancerCommand.SetPaused;
import io.moldau.metadata.BalancerCommand.SetPinned;
import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Load;
import io.moldau.metadata.balancer.BalancerStatus.State;
import io.moldau.metadata.election.LogRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class BalancerCoreTest {
    private static ModelCluster withOrders(int nodes, int replicas) {
        var cluster = ModelCluster.of(nodes);
        cluster.create("orders", 12, replicas, _ -> 100 * MIB);
        cluster.runUntilIdle();
        return cluster;
    }

    private static List<Long> perNode(ModelCluster cluster, ToLongFunction<Load> quantity) {
        return cluster.preview().nodes().stream()
                .map(node -> quantity.applyAsLong(node.current()))
                .toList();
    }

    private static void assertEven(List<Long> values) {
        double mean = values.stream().mapToLong(Long::longValue).average().orElseThrow();
        assertThat(values)
                .allSatisfy(
                        value -> assertThat((double) value).isCloseTo(mean, withinPercentage(10)));
    }

    @Property(tries = 25)
    void newNodesGetAnEvenShareAtLittleMoreThanTheNecessaryCost(@ForAll long seed) {
        // given
        var random = new Random(seed);
        var cluster = ModelCluster.of(3);
        cluster.create("offsets", 50, 3, _ -> 0);
        for (int topic = 0; topic < 6; topic++) {
            long size = (20 + random.nextInt(400)) * MIB;
            cluster.create(
                    "t" + topic,
                    6 + random.nextInt(12),
                    2 + random.nextInt(2),
                    _ -> size / 2 + random.nextLong(size));
        }
        cluster.runUntilIdle();
        long total = perNode(cluster, Load::bytes).stream().mapToLong(Long::longValue).sum();
        cluster.copiedBytes = 0;

        // when
        cluster.join(null);
        cluster.run(random.nextLong(4 * INTERVAL_MS));
        cluster.join(null);
        cluster.runUntilIdle();

        // then
        assertEven(perNode(cluster, Load::bytes));
        assertEven(perNode(cluster, Load::leaders));
        assertThat((double) cluster.copiedBytes).isLessThan(1.3 * total * 2 / 5);
        assertThat(cluster.concurrentMovesMax).isBetween(1, 2);
        assertThat(cluster.image.balancer()).isEqualTo(BalancerImage.EMPTY.withEnabledByDefault());
    }

    @Test
    void theStatusNamesLeadersThatHaveNotReturnedToTheirPreferredNode() {
        var cluster = withOrders(3, 3);
        cluster.fence(2);

        cluster.apply(Images.unfence(2, cluster.image));
        cluster.runUntilIdle();

        assertThat(cluster.status().detail()).contains("Partitions with another leader: 4.");
    }

    @Test
    void addingNodesKeepsAllLeadersSending() {
        var ratios = new ArrayList<Double>();
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var cluster = ModelCluster.of(3);
            for (var topic :
                    List.of(
                            List.of(12, 830),
                            List.of(8, 620),
                            List.of(10, 300),
                            List.of(6, 230),
                            List.of(14, 40),
                            List.of(10, 150))) {
                long size = topic.getLast() * MIB;
                cluster.create(
                        "t" + size,
                        topic.getFirst(),
                        3,
                        _ -> size - size / 5 + random.nextLong(size / 2));
            }
            cluster.runUntilIdle();
            cluster.copiedBytes = 0;
            cluster.throttle = 24 * MIB;

            cluster.join(null);
            cluster.join(null);
            cluster.runUntilIdle();

            ratios.add(
                    cluster.throttledMs / 1e3 / (cluster.copiedBytes / (3.0 * cluster.throttle)));
        }
        assertThat(ratios).allMatch(ratio -> ratio < 1.2);
    }

    @Property(tries = 15)
    void movesEndAlthoughSizesFluctuateAndCannotBeEven(@ForAll long seed) {
        // given
        var random = new Random(seed);
        var cluster = new ModelCluster("a", "a", "b", "c");
        for (int topic = 0; topic < 5; topic++) {
            long size = (1L << random.nextInt(14)) * MIB;
            cluster.create("t" + topic, 1 + random.nextInt(8), 1 + random.nextInt(3), _ -> size);
        }
        cluster.join("b");
        var base = new HashMap<>(cluster.sizes);
        Runnable fluctuate =
                () -> {
                    base.forEach(
                            (id, size) -> cluster.sizes.put(id, size + random.nextLong(size / 50)));
                    cluster.run(4 * INTERVAL_MS);
                };
        Collections.nCopies(30, fluctuate).forEach(Runnable::run);
        int moves = cluster.startedMoves;

        // when
        Collections.nCopies(15, fluctuate).forEach(Runnable::run);

        // then
        assertThat(cluster.startedMoves - moves)
                .as("late moves after a threshold is crossed")
                .isLessThanOrEqualTo(4);
    }

    @Test
    void startsWithinAMinuteOfAJoinAndSaysWhatItWaitsFor() {
        var cluster = withOrders(3, 3);

        cluster.join(null);
        cluster.run(INTERVAL_MS / 2);
        var waiting = cluster.status();
        cluster.run(INTERVAL_MS / 2 + 3_000);

        assertThat(waiting.state()).isEqualTo(State.WAITING);
        assertThat(waiting.detail()).contains("the load is evened out in 16 s");
        assertThat(cluster.status().running())
                .hasSize(2)
                .allMatch(move -> move.reason() == MoveReason.BYTES);
        assertThat(cluster.status().progress().remainingBytes()).isEqualTo(900 * MIB);
    }

    @Test
    void aNewControllerContinuesWithoutRepeatingMoves() {
        var cluster = withOrders(3, 3);
        cluster.join(null);
        cluster.run(INTERVAL_MS + 8_000);

        cluster.failOver();
        cluster.runUntilIdle();

        assertThat(perNode(cluster, Load::replicas)).containsOnly(9L);
        assertThat(cluster.copiedBytes).isEqualTo(900 * MIB);
    }

    @Test
    void promisesNoRestorationWithoutAnotherBroker() {
        var cluster = withOrders(3, 3);

        cluster.fence(2);
        cluster.run(60_000);

        assertThat(cluster.status().detail())
                .contains("cannot be restored elsewhere")
                .doesNotContain("are restored");
    }

    @Test
    void restoresTheReplicasOfANodeOnlyAfterTheDelay() {
        var cluster = withOrders(4, 3);

        cluster.fence(2);
        cluster.run(RESTORE_AFTER_MS - 180_000);
        var waiting = cluster.status();
        int earlyMoves = cluster.startedMoves;
        cluster.run(180_000);
        cluster.runUntilIdle();

        assertThat(earlyMoves).isZero();
        assertThat(waiting.detail()).contains("Node 2 is offline").contains("in 4 min");
        assertThat(cluster.partitions("orders"))
                .allSatisfy(partition ->
                        assertThat(partition.isr()).containsExactlyInAnyOrder(1, 3, 4));
        assertThat(cluster.status().state()).isEqualTo(State.BALANCED);
    }

    @Test
    void doesNotRestoreWhileAThirdOfTheNodesIsOffline() {
        var cluster = withOrders(6, 3);

        cluster.fence(1);
        cluster.fence(2);
        cluster.run(RESTORE_AFTER_MS + INTERVAL_MS);

        assertThat(cluster.startedMoves).isZero();
        assertThat(cluster.status().detail()).contains("Nodes 1, 2 are offline. That is too many");
    }

    @Test
    void doesNotEvenOutDuringAnUpgrade() {
        var cluster = withOrders(3, 3);
        var node = Images.node(4, 4, null);

        cluster.apply(
                new MetadataCommand.RegisterNode(
                        4,
                        node.incarnation(),
                        node.directoryId(),
                        node.endpoints(),
                        node.clusterAddress(),
                        null,
                        FeatureLevel.NEWEST + 1,
                        -1,
                        true));
        cluster.apply(Images.unfence(4, cluster.image));
        cluster.runUntilIdle();

        assertThat(cluster.startedMoves).isZero();
        assertThat(cluster.status().detail()).contains("different versions");
    }

    @Test
    void movesManualAssignmentsOnlyAfterTheyAreUnpinned() {
        var cluster = ModelCluster.of(2);
        cluster.createManually("manual", Collections.nCopies(4, List.of(1)), 100 * MIB);
        cluster.runUntilIdle();
        var pinned = cluster.status();

        cluster.request(
                new SetPinned(cluster.image.topic("manual").id(), List.of(0, 1, 2, 3), false));
        cluster.runUntilIdle();

        assertThat(pinned.nodes().getLast().current().replicas()).isZero();
        assertThat(pinned.detail()).contains("No move improves bytes");
        assertThat(perNode(cluster, Load::replicas)).containsExactly(2L, 2L);
    }

    @Test
    void anOperatorsReassignmentReplacesAMoveAndIsLeftAlone() {
        // given
        var cluster = withOrders(3, 2);
        cluster.copies = false;
        cluster.join(null);
        cluster.run(INTERVAL_MS + 3_000);
        var move = cluster.status().running().getFirst();

        // when
        cluster.apply(
                new AlterReassignments(
                        List.of(new Reassignment("orders", move.partition(), List.of(4, 3, 2, 1))),
                        true));
        cluster.fence(4);
        cluster.run(RESTORE_AFTER_MS + INTERVAL_MS);

        // then
        assertThat(cluster.status().running())
                .singleElement()
                .satisfies(remaining -> {
                    assertThat(remaining.partition()).isEqualTo(move.partition());
                    assertThat(remaining.reason()).isEqualTo(MoveReason.MANUAL);
                    assertThat(remaining.waitingFor()).isEqualTo("node 4, which is offline");
                    assertThat(remaining.stalledMs()).isGreaterThan(RESTORE_AFTER_MS);
                });
    }

    @Test
    void drainsANodeEvenIfDisabledAndIncludesPinnedPartitions() {
        var cluster = ModelCluster.of(4);
        cluster.enable = Optional.of(false);
        cluster.create("orders", 12, 3, _ -> 100 * MIB);
        cluster.createManually("manual", List.of(List.of(3)), MIB);

        cluster.request(new StartDrain(Drain.of(3)));
        cluster.run(2_000);
        cluster.create("later", 6, 3, _ -> 0);
        cluster.runUntilIdle();

        assertThat(perNode(cluster, Load::replicas).get(2)).isZero();
        assertThat(cluster.copiedBytes).isEqualTo(901 * MIB);
        assertThat(cluster.status().state()).isEqualTo(State.DISABLED);
    }

    @Test
    void undoingADrainCancelsItsMoves() {
        var cluster = withOrders(4, 3);
        var before =
                cluster.partitions("orders").stream()
                        .map(p -> List.copyOf(new TreeSet<>(p.replicas())))
                        .toList();
        cluster.copies = false;
        cluster.request(new StartDrain(Drain.of(3)));
        cluster.run(5_000);

        cluster.request(new CancelDrain(3));
        cluster.run(2_000);

        assertThat(cluster.startedMoves).isPositive();
        assertThat(
                        cluster.partitions("orders").stream()
                                .map(p -> p.replicas().stream().sorted().toList()))
                .containsExactlyElementsOf(before);
    }

    @Test
    void namesThePartitionWhoseOnlyReplicaIsOfflineUntilDataLossIsAccepted() {
        // given
        var cluster = ModelCluster.of(3);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.fence(2);
        cluster.request(new StartDrain(new Drain(2, 3, false, false)));
        cluster.runUntilIdle();
        var blocked = cluster.status().blocked();

        // when
        cluster.request(new StartDrain(new Drain(2, 3, false, true)));
        cluster.runUntilIdle();
        reportEmptyLog(cluster, 3);

        // then
        assertThat(blocked)
                .containsExactly(
                        new BalancerStatus.Blocked(
                                "single",
                                0,
                                2,
                                MoveReason.DRAIN,
                                "its only replica is on node 2, which is offline",
                                true));
        assertThat(cluster.partitions("single").getFirst().replicas()).containsExactly(3);
        assertThat(cluster.partitions("single").getFirst().leader()).isEqualTo(3);
    }

    @Test
    void aSourceThatFailsDuringItsDrainBlocksTheMoveUntilDataLossIsAccepted() {
        // given
        var cluster = ModelCluster.of(2);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.copies = false;
        cluster.request(new StartDrain(Drain.of(2)));
        cluster.run(3_000);
        cluster.fence(2);
        cluster.run(3_000);
        var blocked = cluster.status().nodes().getLast().blockedReplicas();

        // when
        cluster.request(new StartDrain(new Drain(2, Drain.ANY_NODE, false, true)));
        cluster.runUntilIdle();
        reportEmptyLog(cluster, 1);

        // then
        assertThat(blocked).isOne();
        assertThat(cluster.partitions("single").getFirst().isr()).containsExactly(1);
    }

    @Test
    void acceptedDataLossDoesNotApplyToALaterOutage() {
        // given
        var cluster = ModelCluster.of(2);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.copies = false;
        cluster.fence(2);
        cluster.request(new SetPaused(true));
        cluster.request(new StartDrain(new Drain(2, 1, false, true)));
        cluster.run(3_000);
        var whileOffline = cluster.image.balancer().drains().get(2);
        cluster.apply(Images.node(2, 99, null));
        cluster.apply(Images.unfence(2, cluster.image));
        cluster.request(new SetPaused(false));
        cluster.run(5_000);

        // when
        cluster.fence(2);
        cluster.run(2 * INTERVAL_MS);

        // then
        assertThat(whileOffline.acceptDataLoss()).isTrue();
        assertThat(cluster.partitions("single").getFirst().elr()).containsExactly(2);
        assertThat(cluster.image.balancer().drains().get(2))
                .isEqualTo(new Drain(2, 1, false, false));
    }

    @Test
    void acceptedDataLossAppliesToAFailedNodeThatIsNotFencedYet() {
        var cluster = ModelCluster.of(2);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.copies = false;
        cluster.unresponsive.add(2);
        cluster.request(new StartDrain(new Drain(2, 1, false, true)));
        cluster.run(5_000);

        cluster.fence(2);
        cluster.run(2 * INTERVAL_MS);
        reportEmptyLog(cluster, 1);

        assertThat(cluster.partitions("single").getFirst().isr()).containsExactly(1);
    }

    @Test
    void aMoveThatWaitsForAMissingLogSaysSoAndEndsAfterAnUncleanElection() {
        // given
        var cluster = ModelCluster.of(2);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.copies = false;
        cluster.request(new StartDrain(Drain.of(2)));
        cluster.run(5_000);
        cluster.fence(2);
        cluster.apply(Images.node(2, 99, null, false));
        cluster.apply(Images.report(2, "single", LogRange.MISSING, null, cluster.image));
        cluster.apply(Images.unfence(2, cluster.image));
        reportEmptyLog(cluster, 1);
        cluster.run(2 * INTERVAL_MS);
        var waiting = cluster.status();

        // when
        cluster.apply(new MetadataCommand.ElectLeaders(MetadataCommand.ElectionType.UNCLEAN, null));
        cluster.copies = true;
        cluster.runUntilIdle();

        // then
        var blocked = waiting.blocked().getFirst();
        assertThat(List.of(blocked.cause(), waiting.running().getFirst().waitingFor()))
                .allSatisfy(text ->
                        assertThat(text)
                                .contains("missing", "node 2", "elect single --unclean")
                                .doesNotContain("offline"));
        assertThat(blocked.hasNoLeader()).as("starting the node would help").isFalse();
        assertThat(cluster.partitions("single").getFirst().replicas()).containsExactly(1);
    }

    @Test
    void movesThatWaitAtCorruptRecordsSaySoAndDoNotDelayTheOthers() {
        // given
        var cluster = ModelCluster.of(2);
        cluster.createManually("corrupt", List.of(List.of(2), List.of(2)), 200 * MIB);
        cluster.createManually("intact", List.of(List.of(2)), 100 * MIB);
        var topicId = cluster.image.topic("corrupt").id();
        cluster.corrupt.addAll(List.of(new PartitionId(topicId, 0), new PartitionId(topicId, 1)));

        // when
        cluster.request(new StartDrain(Drain.of(2)));
        cluster.run(4 * INTERVAL_MS);

        // then
        assertThat(cluster.partitions("intact").getFirst().replicas()).containsExactly(1);
        assertThat(cluster.status().running())
                .hasSize(2)
                .allSatisfy(move ->
                        assertThat(move.waitingFor())
                                .contains(
                                        "corrupt on node 2",
                                        "unclean.leader.election.enable=true"));
    }

    @Test
    void aBlockedDrainContinuesAsSoonAsItsPartitionHasALeader() {
        // given
        var cluster = ModelCluster.of(2);
        cluster.createManually("single", List.of(List.of(2)), MIB);
        cluster.fence(2);
        cluster.apply(Images.node(2, 99, null, false));
        cluster.apply(Images.report(2, "single", LogRange.MISSING, null, cluster.image));
        cluster.apply(Images.unfence(2, cluster.image));
        cluster.request(new StartDrain(Drain.of(2)));
        cluster.run(5_000);
        var blocked = cluster.status().blocked();

        // when
        cluster.apply(new MetadataCommand.ElectLeaders(MetadataCommand.ElectionType.UNCLEAN, null));
        cluster.run(2_000);

        // then
        assertThat(blocked).hasSize(1);
        assertThat(cluster.status().blocked()).isEmpty();
        assertThat(cluster.partitions("single").getFirst().targetReplicas()).containsExactly(1);
    }

    private static void reportEmptyLog(ModelCluster cluster, int node) {
        var log = new LogRange(0, 0, 0, List.of());
        cluster.apply(Images.report(node, "single", log, null, cluster.image));
    }

    @Test
    void acceptedDataLossEndsEvenIfTheReplacementIsNoLongerValid() {
        var cluster = ModelCluster.of(3);
        cluster.request(new StartDrain(new Drain(2, 1, false, true)));
        cluster.request(new StartDrain(Drain.of(1)));

        cluster.run(5_000);

        assertThat(cluster.image.balancer().drains().get(2)).isEqualTo(Drain.of(2));
    }

    @Test
    void aForcedDrainDropsTheReplicasThatNoNodeCanTake() {
        var cluster = withOrders(3, 3);
        cluster.fence(3);

        cluster.request(new StartDrain(new Drain(3, Drain.ANY_NODE, true, false)));
        cluster.runUntilIdle();

        assertThat(cluster.partitions("orders"))
                .allSatisfy(partition ->
                        assertThat(partition.replicas()).containsExactlyInAnyOrder(1, 2));
    }

    /// The move completes only while node 2 is in sync.
    private static ModelCluster movingFromNode1ToNode3() {
        var cluster = ModelCluster.of(4);
        cluster.apply(
                new MetadataCommand.CreateTopic(
                        "orders",
                        Images.id(1),
                        -1,
                        (short) -1,
                        List.of(List.of(1, 2)),
                        Map.of("min.insync.replicas", "2"),
                        1));
        cluster.request(new StartDrain(new Drain(1, 3, false, false)));
        cluster.run(2_000);
        return cluster;
    }

    @Test
    void aMoveThatWaitsForALostReplicaGetsANewTarget() {
        // given
        var cluster = movingFromNode1ToNode3();

        // when
        cluster.fence(2);
        cluster.run(RESTORE_AFTER_MS + INTERVAL_MS);

        // then
        assertThat(cluster.partitions("orders").getFirst().replicas()).containsExactly(3, 4);
    }

    @Test
    void aWaitingMoveKeepsItsAddedReplicaUntilThatHasAReplacement() {
        // given
        var cluster = movingFromNode1ToNode3();
        cluster.fence(2);
        cluster.run(INTERVAL_MS);
        assertThat(cluster.partitions("orders").getFirst().isr()).containsExactly(1, 3);

        // when
        cluster.apply(
                new MetadataCommand.AlterConfigs(
                        new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(), true));
        cluster.request(new StartDrain(new Drain(3, 4, false, false)));
        cluster.run(INTERVAL_MS);

        // then
        assertThat(cluster.partitions("orders").getFirst().isr()).containsExactly(1, 3);
    }

    @Test
    void raisesAndLowersTheReplicationFactor() {
        var cluster = withOrders(4, 1);
        var topicId = cluster.image.topic("orders").id();

        cluster.request(new SetReplicationFactor(topicId, 3));
        cluster.runUntilIdle();
        var raised = perNode(cluster, Load::replicas);
        cluster.request(new SetReplicationFactor(topicId, 2));
        cluster.runUntilIdle();

        assertThat(raised).allSatisfy(count -> assertThat(count).isBetween(8L, 10L));
        assertThat(cluster.copiedBytes).isLessThanOrEqualTo(26 * 100 * MIB);
        assertThat(cluster.image.topic("orders").hasReplicationFactor(2)).isTrue();
        assertThat(cluster.status().resizingTopics()).isEmpty();
    }

    @Test
    void spreadsPartitionsOverANewRack() {
        var cluster = new ModelCluster("a", "a", "b");
        cluster.create("orders", 6, 3, _ -> MIB);

        cluster.join("c");
        cluster.runUntilIdle();

        assertThat(cluster.partitions("orders"))
                .extracting(PartitionImage::replicas)
                .allSatisfy(replicas -> assertThat(replicas).contains(3, 4));
    }

    @Test
    void relievesAFullDiskAndDoesNotFillItAgain() {
        var cluster = withOrders(3, 1);

        cluster.capacities.put(1, 420 * MIB);
        cluster.run(60 * INTERVAL_MS);

        assertThat(perNode(cluster, Load::bytes).getFirst()).isEqualTo(300 * MIB);
        assertThat(cluster.copiedBytes).isEqualTo(100 * MIB);
    }

    @Test
    void aPausedBalancerOnlyShowsItsPlan() {
        var cluster = withOrders(3, 3);
        cluster.request(new SetPaused(true));
        cluster.join(null);
        cluster.runUntilIdle();

        var preview = cluster.preview();

        assertThat(cluster.startedMoves).isZero();
        assertThat(preview.state()).isEqualTo(State.PAUSED);
        assertThat(preview.nodes().getLast().planned()).isEqualTo(new Load(9, 3, 900 * MIB));
    }
}
