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
    /// @param ofTopic the number of replicas of this topic
    /// @param ofAll the number of replicas of all topics
    /// @param ledOfTopic the number of this topic's partitions for which the node is the preferred
    ///     leader
    /// @param ledOfAll the same for all topics
    public record Load(
            Map<Integer, Integer> ofTopic,
            Map<Integer, Integer> ofAll,
            Map<Integer, Integer> ledOfTopic,
            Map<Integer, Integer> ledOfAll) {}

    /// With few partitions, an assignment may allow no even distribution of leaders, so other seeds
    /// are tried.
    private static final int TRIES = 50;

    private static final int FEW = 100;

    private static final class Node {
        final int id;
        final Rack rack;
        int ofTopic;
        int ofAll;
        int led;
        int ledOfAll;
        int toTake;
        int luck;

        Node(Candidate candidate, Rack rack, Load load) {
            id = candidate.id();
            this.rack = rack;
            ofTopic = load.ofTopic().getOrDefault(id, 0);
            ofAll = load.ofAll().getOrDefault(id, 0);
            led = load.ledOfTopic().getOrDefault(id, 0);
            ledOfAll = load.ledOfAll().getOrDefault(id, 0);
            rack.ofTopic += ofTopic;
        }

        void give() {
            toTake++;
            ofTopic++;
            ofAll++;
            rack.toTake++;
            rack.ofTopic++;
        }

        void take() {
            toTake--;
            rack.toTake--;
        }
    }

    private static final class Rack {
        int ofTopic;
        int toTake;
        int luck;
    }

    /// Prefers the least loaded node, then the least loaded rack. If every partition spans all
    /// racks, a rack's surplus can never be evened out later.
    private static final Comparator<Node> LEAST =
            Comparator.comparingInt((Node node) -> node.ofTopic)
                    .thenComparingInt(node -> node.rack.ofTopic)
                    .thenComparingInt(node -> node.ofAll)
                    .thenComparingInt(node -> node.luck);

    private final List<Node> nodes = new ArrayList<>();
    private final List<Rack> racks;
    private final int partitions;
    private final int replicas;
    private final Random luck;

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
        luck = new Random(seed);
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
        int smallest = Integer.MAX_VALUE;
        int tries = partitionCount <= FEW ? TRIES : 1;
        for (int i = 0; i < tries && smallest > 1; i++) {
            var placement =
                    new EvenPlacement(
                            candidates, load, partitionCount, replicationFactor, seed + i);
            var placed = placement.place();
            int difference = placement.differenceOfLeaders();
            if (difference < smallest) {
                smallest = difference;
                best = placed;
            }
        }
        return best;
    }

    private List<List<Integer>> place() {
        share();
        var chosen = new ArrayList<List<Node>>(partitions);
        for (int i = 0; i < partitions; i++) {
            chosen.add(next(partitions - i - 1));
        }
        return led(chosen);
    }

    private int differenceOfLeaders() {
        var led = nodes.stream().mapToInt(node -> node.led).summaryStatistics();
        return led.getMax() - led.getMin();
    }

    /// Determines how many replicas each node receives.
    private void share() {
        shuffle();
        boolean oneOfARack = racks.size() >= replicas;
        int left = partitions * replicas;
        if (!oneOfARack) {
            for (var rack : racks) {
                for (int i = 0; i < partitions; i++) {
                    least(rack, Integer.MAX_VALUE).give();
                    left--;
                }
            }
        }
        for (; left > 0; left--) {
            least(null, oneOfARack ? partitions : Integer.MAX_VALUE).give();
        }
    }

    private Node least(@Nullable Rack only, int rackMax) {
        Node least = null;
        for (var node : nodes) {
            if ((only == null || node.rack.equals(only))
                    && node.toTake < partitions
                    && node.rack.toTake < rackMax
                    && (least == null || LEAST.compare(node, least) < 0)) {
                least = node;
            }
        }
        return Objects.requireNonNull(least, "no node can take another replica");
    }

    private void shuffle() {
        nodes.forEach(node -> node.luck = luck.nextInt());
        racks.forEach(rack -> rack.luck = luck.nextInt());
    }

    /// Selects the replicas of the next partition. From the racks with the most replicas left to
    /// receive, it takes the node with the most left in each. If there are fewer racks than
    /// replicas, it adds the nodes with the most left overall.
    ///
    /// @param later the number of partitions that remain after this one
    private List<Node> next(int later) {
        shuffle(); // Avoid grouping the same nodes in every partition.
        var chosen = new ArrayList<Node>(replicas);
        var byNeed = new ArrayList<>(racks);
        byNeed.sort(
                Comparator.comparingInt((Rack rack) -> -rack.toTake)
                        .thenComparingInt(rack -> rack.luck));
        for (var rack : byNeed.subList(0, Math.min(racks.size(), replicas))) {
            chosen.add(neediest(rack, chosen));
        }
        while (chosen.size() < replicas) {
            // Reserve enough of each rack's replicas for it to be part of every remaining
            // partition.
            var spare = new ArrayList<>(chosen);
            nodes.stream()
                    .filter(node -> {
                        var here = chosen.stream().filter(other -> other.rack.equals(node.rack));
                        return node.rack.toTake - here.count() <= later;
                    })
                    .forEach(spare::add);
            chosen.add(neediest(null, spare.containsAll(nodes) ? chosen : spare));
        }
        chosen.forEach(Node::take);
        return chosen;
    }

    private Node neediest(@Nullable Rack only, List<Node> taken) {
        return nodes.stream()
                .filter(node -> only == null || node.rack.equals(only))
                .filter(node -> !taken.contains(node))
                .min(
                        Comparator.comparingInt((Node node) -> -node.toTake)
                                .thenComparingInt(node -> node.luck))
                .orElseThrow();
    }

    /// Selects the preferred leader and the second replica of each partition. The second replica
    /// varies, so that the leaderships of a failed node are spread over several nodes.
    private List<List<Integer>> led(List<List<Node>> chosen) {
        var leaders = new ArrayList<Node>(chosen.size());
        for (var nodesOfOne : chosen) {
            var leader =
                    Collections.min(
                            nodesOfOne,
                            Comparator.comparingInt((Node node) -> node.led)
                                    .thenComparingInt(node -> node.ledOfAll));
            leader.led++;
            leader.ledOfAll++;
            leaders.add(leader);
        }
        while (passOn(chosen, leaders)) {}
        var successions = new HashMap<List<Integer>, Integer>();
        var assignment = new ArrayList<List<Integer>>(chosen.size());
        for (int i = 0; i < chosen.size(); i++) {
            var leader = leaders.get(i);
            var others = new ArrayList<>(chosen.get(i).stream().map(node -> node.id).toList());
            others.remove(Integer.valueOf(leader.id));
            others.sort(
                    Comparator.comparingInt(
                            id -> successions.getOrDefault(List.of(leader.id, id), 0)));
            if (!others.isEmpty()) {
                successions.merge(List.of(leader.id, others.getFirst()), 1, Integer::sum);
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
    private boolean passOn(List<List<Node>> chosen, List<Node> leaders) {
        var byLed = new ArrayList<>(nodes);
        byLed.sort(Comparator.comparingInt((Node node) -> -node.led));
        int fewest = byLed.getLast().led;
        for (var from : byLed) {
            if (from.led - fewest < 2) {
                return false;
            }
            if (passOn(from, chosen, leaders)) {
                return true;
            }
        }
        return false;
    }

    private static boolean passOn(Node from, List<List<Node>> chosen, List<Node> leaders) {
        var cameBy = new HashMap<Node, Integer>(); // The partition that would move to the node.
        Set<Node> seen = new HashSet<>(Set.of(from));
        var reached = new ArrayList<>(List.of(from));
        for (int at = 0; at < reached.size(); at++) {
            for (int i = 0; i < chosen.size(); i++) {
                if (!leaders.get(i).equals(reached.get(at))) {
                    continue;
                }
                for (var to : chosen.get(i)) {
                    if (seen.add(to)) {
                        cameBy.put(to, i);
                        reached.add(to);
                        if (from.led - to.led >= 2) {
                            follow(from, to, cameBy, leaders);
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private static void follow(Node from, Node to, Map<Node, Integer> cameBy, List<Node> leaders) {
        to.led++;
        from.led--;
        for (var node = to; !node.equals(from); ) {
            int partition = cameBy.get(node);
            var before = leaders.set(partition, node);
            node = before;
        }
    }
}
