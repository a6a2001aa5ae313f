package io.moldau.metadata.placement;

import io.moldau.metadata.placement.ReplicaPlacement.Candidate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Places the replicas of new partitions as evenly as possible, taking existing replicas into
/// account.
///
/// Each partition spans as many racks as possible. Subject to that, the nodes' replica counts for
/// the topic differ by at most one, and so do their leader counts. Ties go to the node with fewer
/// replicas of other topics.
///
/// The algorithm first determines how many replicas each node receives. It then assigns each
/// partition to the nodes with the most replicas left to receive. This greedy choice finds a
/// solution whenever one exists (Gale–Ryser theorem).
public final class EvenPlacement {
    /// The existing load, by node ID.
    ///
    /// @param topicReplicas the number of replicas of this topic
    /// @param totalReplicas the number of replicas of all topics
    /// @param topicLeaders the number of this topic's partitions for which the node is the
    ///   preferred leader
    /// @param totalLeaders the same for all topics
    public record Load(
            Map<Integer, Integer> topicReplicas,
            Map<Integer, Integer> totalReplicas,
            Map<Integer, Integer> topicLeaders,
            Map<Integer, Integer> totalLeaders) {}

    /// With few partitions, an assignment may allow no even distribution of leaders, so other seeds
    /// are tried.
    private static final int MAX_ATTEMPTS = 50;

    private static final int RETRY_PARTITIONS_MAX = 100;

    private static final class Node {
        final int id;
        final Rack rack;
        int topicReplicas;
        int totalReplicas;
        int topicLeaders;
        int totalLeaders;
        int unassigned;
        int tieBreaker;

        Node(Candidate candidate, Rack rack, Load load) {
            id = candidate.id();
            this.rack = rack;
            topicReplicas = load.topicReplicas().getOrDefault(id, 0);
            totalReplicas = load.totalReplicas().getOrDefault(id, 0);
            topicLeaders = load.topicLeaders().getOrDefault(id, 0);
            totalLeaders = load.totalLeaders().getOrDefault(id, 0);
            rack.topicReplicas += topicReplicas;
        }

        void allotReplica() {
            unassigned++;
            topicReplicas++;
            totalReplicas++;
            rack.unassigned++;
            rack.topicReplicas++;
        }

        void assignReplica() {
            unassigned--;
            rack.unassigned--;
        }
    }

    private static final class Rack {
        int topicReplicas;
        int unassigned;
        int tieBreaker;
    }

    /// Prefers the least loaded node, then the least loaded rack. If every partition spans all
    /// racks, a rack's surplus can never be evened out later.
    private static final Comparator<Node> LEAST_LOADED =
            Comparator.comparingInt((Node node) -> node.topicReplicas)
                    .thenComparingInt(node -> node.rack.topicReplicas)
                    .thenComparingInt(node -> node.totalReplicas)
                    .thenComparingInt(node -> node.tieBreaker);

    private final List<Node> nodes = new ArrayList<>();
    private final List<Rack> racks;
    private final int partitions;
    private final int replicas;
    private final Random random;

    private EvenPlacement(
            List<Candidate> candidates, Load load, int partitions, int replicas, long seed) {
        var byName = new TreeMap<String, Rack>();
        candidates.stream()
                .sorted(Comparator.comparingInt(Candidate::id))
                .forEach(candidate -> {
                    var name = Objects.requireNonNullElse(candidate.rack(), "");
                    var rack = byName.computeIfAbsent(name, _ -> new Rack());
                    nodes.add(new Node(candidate, rack, load));
                });
        racks = new ArrayList<>(byName.values());
        this.partitions = partitions;
        this.replicas = replicas;
        random = new Random(seed);
    }

    /// @param candidates at least `replicationFactor` nodes
    /// @return the replicas of each partition, preferred leader first
    public static List<List<Integer>> place(
            List<Candidate> candidates,
            Load load,
            int partitionCount,
            int replicationFactor,
            long seed) {
        if (replicationFactor < 1 || replicationFactor > candidates.size()) {
            throw new IllegalArgumentException(
                    replicationFactor + " replicas on " + candidates.size() + " nodes");
        }
        List<List<Integer>> best = List.of();
        int bestImbalance = Integer.MAX_VALUE;
        int attempts = partitionCount <= RETRY_PARTITIONS_MAX ? MAX_ATTEMPTS : 1;
        for (int i = 0; i < attempts && bestImbalance > 1; i++) {
            var placement =
                    new EvenPlacement(
                            candidates, load, partitionCount, replicationFactor, seed + i);
            var placed = placement.place();
            int imbalance = placement.leaderImbalance();
            if (imbalance < bestImbalance) {
                bestImbalance = imbalance;
                best = placed;
            }
        }
        return best;
    }

    private List<List<Integer>> place() {
        allotReplicas();
        var chosen = new ArrayList<List<Node>>(partitions);
        for (int i = 0; i < partitions; i++) {
            chosen.add(selectReplicas(partitions - i - 1));
        }
        return led(chosen);
    }

    private int leaderImbalance() {
        var leaderCounts = nodes.stream().mapToInt(node -> node.topicLeaders).summaryStatistics();
        return leaderCounts.getMax() - leaderCounts.getMin();
    }

    /// Determines how many replicas each node receives.
    private void allotReplicas() {
        randomizeTieBreakers();
        boolean onePerRack = racks.size() >= replicas;
        int remaining = partitions * replicas;
        if (!onePerRack) {
            for (var rack : racks) {
                for (int i = 0; i < partitions; i++) {
                    leastLoaded(rack, Integer.MAX_VALUE).allotReplica();
                    remaining--;
                }
            }
        }
        for (; remaining > 0; remaining--) {
            leastLoaded(null, onePerRack ? partitions : Integer.MAX_VALUE).allotReplica();
        }
    }

    private Node leastLoaded(@Nullable Rack onlyRack, int rackMax) {
        Node least = null;
        for (var node : nodes) {
            if ((onlyRack == null || node.rack.equals(onlyRack))
                    && node.unassigned < partitions
                    && node.rack.unassigned < rackMax
                    && (least == null || LEAST_LOADED.compare(node, least) < 0)) {
                least = node;
            }
        }
        return Objects.requireNonNull(least, "no node can take another replica");
    }

    private void randomizeTieBreakers() {
        nodes.forEach(node -> node.tieBreaker = random.nextInt());
        racks.forEach(rack -> rack.tieBreaker = random.nextInt());
    }

    /// Selects the replicas of the next partition. From the racks with the most replicas left to
    /// receive, it takes the node with the most left in each. If there are fewer racks than
    /// replicas, it adds the nodes with the most left overall.
    ///
    /// @param remainingPartitions the number of partitions that remain after this one
    private List<Node> selectReplicas(int remainingPartitions) {
        randomizeTieBreakers(); // Avoid grouping the same nodes in every partition.
        var chosen = new ArrayList<Node>(replicas);
        var byUnassigned = new ArrayList<>(racks);
        byUnassigned.sort(
                Comparator.comparingInt((Rack rack) -> -rack.unassigned)
                        .thenComparingInt(rack -> rack.tieBreaker));
        for (var rack : byUnassigned.subList(0, Math.min(racks.size(), replicas))) {
            chosen.add(mostUnassigned(rack, chosen));
        }
        while (chosen.size() < replicas) {
            // Reserve enough of each rack's replicas for it to be part of every remaining
            // partition.
            var excluded = new ArrayList<>(chosen);
            nodes.stream()
                    .filter(node -> {
                        var inSameRack =
                                chosen.stream().filter(other -> other.rack.equals(node.rack));
                        return node.rack.unassigned - inSameRack.count() <= remainingPartitions;
                    })
                    .forEach(excluded::add);
            chosen.add(mostUnassigned(null, excluded.containsAll(nodes) ? chosen : excluded));
        }
        chosen.forEach(Node::assignReplica);
        return chosen;
    }

    private Node mostUnassigned(@Nullable Rack onlyRack, List<Node> excluded) {
        return nodes.stream()
                .filter(node -> onlyRack == null || node.rack.equals(onlyRack))
                .filter(node -> !excluded.contains(node))
                .min(
                        Comparator.comparingInt((Node node) -> -node.unassigned)
                                .thenComparingInt(node -> node.tieBreaker))
                .orElseThrow();
    }

    /// Selects the preferred leader and the second replica of each partition. The second replica
    /// varies, so that the leaderships of a failed node are spread over several nodes.
    private List<List<Integer>> led(List<List<Node>> chosen) {
        var leaders = new ArrayList<Node>(chosen.size());
        for (var replicaNodes : chosen) {
            var leader =
                    Collections.min(
                            replicaNodes,
                            Comparator.comparingInt((Node node) -> node.topicLeaders)
                                    .thenComparingInt(node -> node.totalLeaders));
            leader.topicLeaders++;
            leader.totalLeaders++;
            leaders.add(leader);
        }
        while (moveLeadership(chosen, leaders)) {}
        var successorCounts = new HashMap<List<Integer>, Integer>();
        var assignment = new ArrayList<List<Integer>>(chosen.size());
        for (int i = 0; i < chosen.size(); i++) {
            var leader = leaders.get(i);
            var others = new ArrayList<>(chosen.get(i).stream().map(node -> node.id).toList());
            others.remove(Integer.valueOf(leader.id));
            others.sort(
                    Comparator.comparingInt(
                            id -> successorCounts.getOrDefault(List.of(leader.id, id), 0)));
            if (!others.isEmpty()) {
                successorCounts.merge(List.of(leader.id, others.getFirst()), 1, Integer::sum);
            }
            others.addFirst(leader.id);
            assignment.add(List.copyOf(others));
        }
        return assignment;
    }

    /// Moves one leadership from a node to a node that has at least two fewer, through intermediate
    /// nodes if necessary.
    ///
    /// @return false if no such move exists
    private boolean moveLeadership(List<List<Node>> chosen, List<Node> leaders) {
        var byLeaderCount = new ArrayList<>(nodes);
        byLeaderCount.sort(Comparator.comparingInt((Node node) -> -node.topicLeaders));
        int fewest = byLeaderCount.getLast().topicLeaders;
        for (var from : byLeaderCount) {
            if (from.topicLeaders - fewest < 2) {
                return false;
            }
            if (moveLeadership(from, chosen, leaders)) {
                return true;
            }
        }
        return false;
    }

    private static boolean moveLeadership(Node from, List<List<Node>> chosen, List<Node> leaders) {
        // The partition that would move to the node.
        var viaPartition = new HashMap<Node, Integer>();
        Set<Node> seen = new HashSet<>(Set.of(from));
        var reached = new ArrayList<>(List.of(from));
        for (int head = 0; head < reached.size(); head++) {
            for (int i = 0; i < chosen.size(); i++) {
                if (!leaders.get(i).equals(reached.get(head))) {
                    continue;
                }
                for (var to : chosen.get(i)) {
                    if (seen.add(to)) {
                        viaPartition.put(to, i);
                        reached.add(to);
                        if (from.topicLeaders - to.topicLeaders >= 2) {
                            moveAlongPath(from, to, viaPartition, leaders);
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private static void moveAlongPath(
            Node from, Node to, Map<Node, Integer> viaPartition, List<Node> leaders) {
        to.topicLeaders++;
        from.topicLeaders--;
        for (var node = to; !node.equals(from); ) {
            int partition = viaPartition.get(node);
            var before = leaders.set(partition, node);
            node = before;
        }
    }
}
