package io.moldau.quorum.balancer;

import static io.moldau.quorum.balancer.ModelCluster.INTERVAL_MS;
import static io.moldau.quorum.balancer.ModelCluster.MIB;
import static io.moldau.quorum.balancer.ModelCluster.RESTORE_AFTER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import io.moldau.metadata.balancer.BalancerStatus.State;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.balancer.command.BalancerStatusCodec;
import io.moldau.quorum.balancer.plan.PlanRequest;
import io.moldau.quorum.balancer.plan.Planner;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that no move takes a disk over its limit or lowers the availability of a partition.
class BalancerSafetyTest {
    private static final long DISK = 1000 * MIB;

    /// Returns four nodes, each with 18 replicas that fill 73% of its disk.
    private static ModelCluster nearlyFull() {
        var cluster = ModelCluster.of(4);
        cluster.image.nodes().keySet().forEach(id -> cluster.capacities.put(id, DISK));
        cluster.create("orders", 24, 3, _ -> 730 * MIB / 18);
        cluster.runUntilIdle();
        return cluster;
    }

    /// Returns a cluster that makes only requested moves, with partitions of one size on node 1.
    private static ModelCluster onNode1(int nodes, int partitions, long size) {
        var cluster = ModelCluster.of(nodes);
        cluster.enable = Optional.of(false);
        cluster.createManually("orders", Collections.nCopies(partitions, List.of(1)), size);
        return cluster;
    }

    private static void createUnpinned(
            ModelCluster cluster, String name, List<List<Integer>> replicas, long size) {
        var id = Images.id(500 + cluster.image.topics().size());
        cluster.apply(new CreateTopic(name, id, -1, (short) -1, replicas, Map.of(), 1));
        for (int i = 0; i < replicas.size(); i++) {
            cluster.sizes.put(new PartitionId(id, i), size);
        }
    }

    private static void drain(ModelCluster cluster, int nodeId) {
        cluster.request(new StartDrain(Drain.of(nodeId)));
    }

    private static void impair(ModelCluster cluster, int nodeId, Cause cause) {
        long epoch = cluster.image.node(nodeId).nodeEpoch();
        cluster.apply(new SetImpairments(nodeId, epoch, List.of(Impairment.ofNode(cause))));
    }

    private static long usedPercent(ModelCluster cluster, int nodeId) {
        var load = cluster.loads().get(nodeId);
        return 100 - 100 * load.freeBytes() / load.capacityBytes();
    }

    private static List<Integer> replicas(ModelCluster cluster) {
        return cluster.partitions("orders").getFirst().replicas();
    }

    private static void assertBlocked(ModelCluster cluster, MoveReason reason, String cause) {
        assertThat(cluster.status().state()).isEqualTo(State.WAITING);
        assertThat(cluster.status().blocked())
                .isNotEmpty()
                .allMatch(blocked -> blocked.reason() == reason)
                .extracting(Blocked::cause)
                .allMatch(text -> text.contains(cause));
    }

    @ParameterizedTest
    @EnumSource(names = {"RESTORE", "DRAIN", "REPLICATION_FACTOR"})
    void aRepairStopsAtTheDiskLimitAndReportsTheRest(MoveReason reason) {
        var cluster = nearlyFull();

        if (reason == MoveReason.RESTORE) {
            cluster.fence(4);
        } else if (reason == MoveReason.DRAIN) {
            drain(cluster, 4);
        } else {
            cluster.request(new SetReplicationFactor(cluster.image.topic("orders").id(), 4));
        }
        cluster.run(RESTORE_AFTER_MS + 4 * INTERVAL_MS);

        assertThat(List.of(1, 2, 3))
                .allSatisfy(id -> assertThat(usedPercent(cluster, id)).isBetween(80L, 85L));
        assertBlocked(cluster, reason, "below the limit of 85%; add nodes or disks");
    }

    @Test
    void aBlockedRestoreContinuesWhenThereIsSpace() {
        var cluster = nearlyFull();
        cluster.fence(4);
        cluster.run(RESTORE_AFTER_MS + 4 * INTERVAL_MS);

        cluster.join(null);
        cluster.runUntilIdle();

        assertThat(cluster.partitions("orders")).allMatch(p -> p.isr().size() == 3);
    }

    @Test
    void thePartitionWithTheFewestReplicasGetsTheLastSpace() {
        var cluster = ModelCluster.of(4);
        cluster.capacities.putAll(Map.of(2, 200 * MIB, 3, DISK / 5));
        createUnpinned(cluster, "larger", List.of(List.of(1, 2, 4)), 120 * MIB);
        createUnpinned(cluster, "orders", List.of(List.of(1, 4)), 100 * MIB);
        cluster.fence(4);

        cluster.run(RESTORE_AFTER_MS + 4 * INTERVAL_MS);

        assertThat(replicas(cluster)).containsExactly(1, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void theOffsetsTopicIsRestoredOnDisksAboveTheLimit(int sizeMib) {
        var cluster = ModelCluster.of(3);
        cluster.capacities.put(3, DISK);
        cluster.createManually("large", List.of(List.of(3)), 900 * MIB);
        createUnpinned(
                cluster, Topic.GROUP_METADATA_TOPIC_NAME, List.of(List.of(1, 2)), sizeMib * MIB);
        cluster.fence(2);

        cluster.run(RESTORE_AFTER_MS + 4 * INTERVAL_MS);

        assertThat(cluster.partitions(Topic.GROUP_METADATA_TOPIC_NAME).getFirst().isr())
                .containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void aPartitionOfUnknownSizeIsNotMoved() {
        var cluster = onNode1(2, 1, 2 * DISK);
        cluster.capacities.put(2, DISK);
        cluster.unresponsive.add(1);

        drain(cluster, 1);
        cluster.runUntilIdle();

        assertThat(replicas(cluster)).containsExactly(1);
        assertBlocked(cluster, MoveReason.DRAIN, "its size is unknown");
    }

    @Test
    void spaceIsKeptForAReplicaThatIsCatchingUp() {
        var cluster = onNode1(3, 1, 500 * MIB);
        cluster.capacities.putAll(Map.of(2, DISK, 3, 550 * MIB));
        cluster.createManually("other", List.of(List.of(3, 2)), 450 * MIB);
        cluster.apply(Images.isr(cluster.image.topic("other").id(), 0, cluster.image, 3));
        cluster.copies = false;

        drain(cluster, 1);
        cluster.run(INTERVAL_MS);

        assertThat(replicas(cluster)).containsExactly(1);
    }

    @Test
    void aPlannedStepDoesNotStartIfThePartitionsHaveGrown() {
        var cluster = onNode1(2, 8, 100 * MIB);
        cluster.capacities.put(2, DISK);
        cluster.copies = false;
        drain(cluster, 1);
        cluster.run(3_000);

        cluster.sizes.replaceAll((_, _) -> 200 * MIB);
        cluster.run(3_000);
        cluster.copies = true;
        cluster.runUntilIdle();

        assertThat(usedPercent(cluster, 2)).isEqualTo(80);
        assertThat(cluster.startedMoves).isEqualTo(4);
    }

    @Test
    void onlyTheCopyThatNoLongerFitsIsCancelled() {
        var cluster = onNode1(2, 2, 400 * MIB);
        cluster.capacities.put(2, DISK);
        cluster.copies = false;
        drain(cluster, 1);
        cluster.run(3_000);
        assertThat(cluster.partitions("orders")).allMatch(PartitionImage::reassigning);

        cluster.sizes.replaceAll((_, _) -> 450 * MIB);
        cluster.run(2 * INTERVAL_MS);

        assertThat(cluster.partitions("orders")).filteredOn(PartitionImage::reassigning).hasSize(1);
        assertThat(cluster.status().blocked()).hasSize(1);
    }

    @Test
    void aNodeThatHasNotReportedIsNotFull() {
        var cluster = onNode1(3, 2, 100 * MIB);
        cluster.apply(
                new AlterReassignments(List.of(new Reassignment("orders", 0, List.of(2))), true));
        var loads = new HashMap<>(cluster.loads());
        loads.remove(2);

        var plan =
                Planner.plan(
                        new PlanRequest(
                                cluster.image,
                                loads,
                                ModelCluster.THRESHOLDS,
                                true,
                                true,
                                true,
                                Set.of(),
                                false,
                                Map.of(),
                                Set.of()));

        assertThat(plan.imbalances()).doesNotContain("the disk usage of node 2");
    }

    @Test
    void aReplicaMustFitOneDisk() {
        var cluster = onNode1(2, 1, 500 * MIB);
        var disk = new NodeLoad.Disk(DISK / 2, DISK / 2, Set.of());
        cluster.reports.put(2, new NodeLoad(Map.of(), DISK, DISK, List.of(), List.of(disk, disk)));

        drain(cluster, 1);
        cluster.runUntilIdle();

        assertBlocked(cluster, MoveReason.DRAIN, "enough free disk space");
    }

    @Test
    void twoCopiesThatCouldChooseTheSameDiskDoNotRunTogether() {
        var cluster = onNode1(2, 2, 300 * MIB);
        var disk = new NodeLoad.Disk(DISK / 2, DISK / 2, Set.of());
        cluster.reports.put(2, new NodeLoad(Map.of(), DISK, DISK, List.of(), List.of(disk, disk)));
        cluster.copies = false;

        drain(cluster, 1);
        cluster.run(INTERVAL_MS / 2);

        assertThat(cluster.status().running()).hasSize(1);
        assertThat(cluster.status().planned()).hasSize(1);
    }

    @Test
    void aReportKeepsItsDisksOnTheWire() {
        var incoming = Set.of(new PartitionId(Images.id(1), 3));
        var disks =
                List.of(new NodeLoad.Disk(10, 4, incoming), new NodeLoad.Disk(20, -1, Set.of()));
        var load = new NodeLoad(Map.of(), 30, 5, List.of(), disks, Set.of(), incoming);

        var encoded = BalancerStatusCodec.encode(load);

        assertThat(BalancerStatusCodec.decode(encoded)).isEqualTo(load);
        assertThat(BalancerStatusCodec.decode(encoded.toBuilder().clearDisks().build()).disks())
                .containsExactly(new NodeLoad.Disk(30, 5, Set.of()));
    }

    @Test
    void aRackRepairWithoutSpaceIsReported() {
        var cluster = new ModelCluster("a", "a", "b");
        cluster.create("orders", 1, 3, _ -> 900 * MIB);
        cluster.capacities.put(4, DISK);

        cluster.join("c");
        cluster.runUntilIdle();

        assertBlocked(cluster, MoveReason.RACK, "no node in another rack");
    }

    @Test
    void aDrainWaitsRatherThanReduceTheRacksOfAPartition() {
        var cluster = new ModelCluster("a", "b", "c", "c", "a");
        cluster.createManually("orders", List.of(List.of(1, 2, 3)), 900 * MIB);
        cluster.capacities.put(4, DISK);

        drain(cluster, 3);
        cluster.runUntilIdle();

        assertThat(replicas(cluster)).containsExactly(1, 2, 3);
        assertBlocked(cluster, MoveReason.DRAIN, "fewer racks, because node 4");
    }

    @ParameterizedTest
    @EnumSource
    void anImpairedNodeReceivesNothing(Cause cause) {
        var cluster = ModelCluster.of(3);
        cluster.create("orders", 12, 3, _ -> 100 * MIB);
        cluster.join(null);

        impair(cluster, 4, cause);
        drain(cluster, 3);
        cluster.runUntilIdle();

        assertThat(cluster.startedMoves).isZero();
        assertBlocked(cluster, MoveReason.DRAIN, "impaired");
    }

    @Test
    void aMoveToANodeThatStaysImpairedGetsAnotherReceiver() {
        var cluster = onNode1(3, 1, 100 * MIB);
        cluster.copies = false;
        cluster.request(new StartDrain(new Drain(1, 2, false, false)));
        cluster.run(3_000);

        impair(cluster, 2, Cause.DISK_STALLED);
        cluster.run(4 * INTERVAL_MS);

        assertThat(cluster.partitions("orders").getFirst().addingReplicas()).containsExactly(3);
    }

    @Test
    void aLowerReplicationFactorRemovesTheImpairedReplica() {
        var cluster = ModelCluster.of(3);
        cluster.createManually("orders", List.of(List.of(1, 2, 3)), MIB);
        impair(cluster, 3, Cause.DISK_LOW);

        cluster.request(new SetReplicationFactor(cluster.image.topic("orders").id(), 2));
        cluster.runUntilIdle();

        assertThat(replicas(cluster)).containsExactly(1, 2);
    }
}
