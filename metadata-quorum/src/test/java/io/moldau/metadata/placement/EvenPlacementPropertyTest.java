package io.moldau.metadata.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.placement.EvenPlacement.Load;
import io.moldau.metadata.placement.ReplicaPlacement.Candidate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.BeforeTry;

class EvenPlacementPropertyTest {
    private final Load load =
            new Load(new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>());

    @BeforeTry
    void resetLoad() {
        load.topicReplicas().clear();
        load.totalReplicas().clear();
        load.topicLeaders().clear();
        load.totalLeaders().clear();
    }

    /// Kafka 4.3.1 assigns nine replicas to each node in this case; [ReplicaPlacement] assigns 7 to
    /// 11.
    @Example
    void eighteenPartitionsOnSixNodesInThreeRacksGiveNineReplicasPerNode() {
        var placed = place(nodes(6, 3), 18, 3, 7);

        assertThat(load.topicReplicas().values()).hasSize(6).containsOnly(9);
        assertThat(load.topicLeaders().values()).hasSize(6).containsOnly(3);
        assertSpread(placed, 6, 3, 3);
    }

    /// The three nodes that receive two replicas of the first partitions must not all be in one
    /// rack.
    @Example
    void anAddedPartitionStaysEvenIfEveryPartitionSpansBothRacks() {
        replicaAndLeaderCountsAreEven(2, 3, 3, 3, 1, 178);
    }

    /// With racks of equal size, or without racks, the nodes' replica counts and leader counts
    /// differ by at most one. After partitions are added, leader counts may differ by two, because
    /// a node with too few leaderships may already have its share of replicas.
    @Property(tries = 200)
    void replicaAndLeaderCountsAreEven(
            @ForAll @IntRange(min = 1, max = 4) int racks,
            @ForAll @IntRange(min = 1, max = 4) int nodesPerRack,
            @ForAll @IntRange(min = 1, max = 5) int maxReplicas,
            @ForAll @IntRange(min = 1, max = 60) int partitions,
            @ForAll @IntRange(max = 20) int added,
            @ForAll long seed) {
        int count = racks * nodesPerRack;
        int replicas = Math.min(maxReplicas, count);

        var placed = place(nodes(count, racks), partitions, replicas, seed);
        assertSpread(placed, count, racks, replicas);
        assertEven(load.topicReplicas(), count);
        assertEven(load.topicLeaders(), count);

        if (added > 0) {
            place(nodes(count, racks), added, replicas, seed + 1);
            assertEven(load.topicReplicas(), count);
            assertThat(imbalance(load.topicLeaders(), count)).isLessThanOrEqualTo(2);
        }
    }

    /// Many small topics are distributed as evenly as one large topic.
    @Property(tries = 100)
    void manySmallTopicsAreDistributedEvenly(
            @ForAll @IntRange(min = 1, max = 3) int racks,
            @ForAll @IntRange(min = 1, max = 3) int nodesPerRack,
            @ForAll @IntRange(min = 1, max = 30) int topics,
            @ForAll long seed) {
        int count = racks * nodesPerRack;
        for (int i = 0; i < topics; i++) {
            load.topicReplicas().clear();
            load.topicLeaders().clear();
            place(nodes(count, racks), 1, 1, seed + i);
        }

        assertEven(load.totalReplicas(), count);
        assertEven(load.totalLeaders(), count);
    }

    /// With racks of unequal size, rack diversity takes precedence over even distribution.
    @Property(tries = 200)
    void everyPartitionSpansAsManyRacksAsPossible(
            @ForAll @IntRange(min = 1, max = 12) int count,
            @ForAll @IntRange(min = 1, max = 5) int racks,
            @ForAll @IntRange(min = 1, max = 5) int maxReplicas,
            @ForAll @IntRange(min = 1, max = 40) int partitions,
            @ForAll long seed) {
        int replicas = Math.min(maxReplicas, count);

        var placed = place(nodes(count, racks), partitions, replicas, seed);

        assertSpread(placed, count, racks, replicas);
    }

    private static List<Candidate> nodes(int count, int racks) {
        var nodes = new ArrayList<Candidate>();
        for (int id = 0; id < count; id++) {
            nodes.add(new Candidate(id, racks == 1 ? null : "rack-" + id % racks));
        }
        return nodes;
    }

    /// Places the partitions and adds them to the load.
    private List<List<Integer>> place(
            List<Candidate> nodes, int partitions, int replicas, long seed) {
        var placed = EvenPlacement.place(nodes, load, partitions, replicas, seed);
        assertThat(placed).hasSize(partitions);
        for (var partitionReplicas : placed) {
            load.topicLeaders().merge(partitionReplicas.getFirst(), 1, Integer::sum);
            load.totalLeaders().merge(partitionReplicas.getFirst(), 1, Integer::sum);
            partitionReplicas.forEach(id -> load.topicReplicas().merge(id, 1, Integer::sum));
            partitionReplicas.forEach(id -> load.totalReplicas().merge(id, 1, Integer::sum));
        }
        return placed;
    }

    private static void assertSpread(
            List<List<Integer>> placed, int count, int racks, int replicas) {
        for (var partitionReplicas : placed) {
            assertThat(partitionReplicas).hasSize(replicas).doesNotHaveDuplicates();
            var used = new HashSet<Integer>();
            partitionReplicas.forEach(id -> used.add(id % racks));
            assertThat(used).hasSize(Math.min(Math.min(racks, count), replicas));
        }
    }

    private static void assertEven(Map<Integer, Integer> counts, int nodes) {
        assertThat(imbalance(counts, nodes)).isLessThanOrEqualTo(1);
    }

    private static int imbalance(Map<Integer, Integer> counts, int nodes) {
        int most = 0;
        int fewest = Integer.MAX_VALUE;
        for (int id = 0; id < nodes; id++) {
            most = Math.max(most, counts.getOrDefault(id, 0));
            fewest = Math.min(fewest, counts.getOrDefault(id, 0));
        }
        return most - fewest;
    }
}
