package io.moldau.metadata.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Places the replicas of new partitions for a command without an assignment. Nodes of the first
/// release submit such commands, and so does the caller of [EvenPlacement] if too few nodes are
/// alive. The algorithm must never change, because all nodes must compute the same result.
///
/// The nodes are arranged in a ring that alternates racks as often as possible. The p-th node of
/// the ring leads partition p. The following nodes are its other replicas, with preference for
/// racks that it does not use yet. On each pass around the ring, the followers start one node
/// further on, so that the partitions of a failed leader do not all move to one neighbour.
///
/// As a result, leader counts differ by at most one, each partition spans as many racks as
/// possible, and the same seed gives the same placement on every node.
public final class ReplicaPlacement {
    /// A node that may receive replicas.
    ///
    /// @param rack the node's rack, or `null`; all nodes without a rack count as one rack
    public record Candidate(int id, @Nullable String rack) {}

    private final List<Candidate> ring;

    private ReplicaPlacement(List<Candidate> ring) {
        this.ring = ring;
    }

    /// @param candidates at least `replicationFactor` nodes, in any order
    /// @param firstPartition the index of the first partition to place; earlier partitions are not
    ///   affected
    /// @return the replicas of each partition, preferred leader first
    public static List<List<Integer>> place(
            List<Candidate> candidates,
            int firstPartition,
            int partitionCount,
            int replicationFactor,
            long seed) {
        if (replicationFactor < 1 || replicationFactor > candidates.size()) {
            throw new IllegalArgumentException(
                    replicationFactor + " replicas on " + candidates.size() + " nodes");
        }
        // The algorithm is specified, so it is the same on every JVM.
        var random = new Random(seed);
        var placement = new ReplicaPlacement(ringOf(candidates, random));
        int start = random.nextInt(candidates.size());

        var assignment = new ArrayList<List<Integer>>(partitionCount);
        for (int i = 0; i < partitionCount; i++) {
            assignment.add(placement.replicas(start + firstPartition + i, replicationFactor));
        }
        return assignment;
    }

    /// Builds the ring by taking one node from each rack in turn.
    private static List<Candidate> ringOf(List<Candidate> candidates, Random random) {
        var byId = new TreeMap<Integer, Candidate>();
        candidates.forEach(candidate -> byId.put(candidate.id(), candidate));
        var racks = new TreeMap<String, List<Candidate>>();
        for (var candidate : byId.values()) {
            racks.computeIfAbsent(rackOf(candidate), _ -> new ArrayList<>()).add(candidate);
        }
        var queues = new ArrayList<>(racks.values());
        Collections.shuffle(queues, random);
        queues.forEach(nodes -> Collections.shuffle(nodes, random));

        var ring = new ArrayList<Candidate>(candidates.size());
        for (int round = 0; ring.size() < byId.size(); round++) {
            for (var nodes : queues) {
                if (round < nodes.size()) {
                    ring.add(nodes.get(round));
                }
            }
        }
        return ring;
    }

    private List<Integer> replicas(int position, int replicationFactor) {
        int size = ring.size();
        int first = Math.floorMod(position, size);
        if (replicationFactor == 1) {
            return List.of(ring.get(first).id());
        }
        int shift = 1 + Math.floorMod(Math.floorDiv(position, size), size - 1);
        var chosen = new ArrayList<Integer>(replicationFactor);
        var racks = new HashSet<String>();
        chosen.add(ring.get(first).id());
        racks.add(rackOf(ring.get(first)));
        addReplicas(first, shift, replicationFactor, chosen, racks);
        addReplicas(first, shift, replicationFactor, chosen, null);
        return List.copyOf(chosen);
    }

    /// Adds replicas in one pass around the ring, skipping the racks in `racks`. If that is `null`,
    /// any rack may be used.
    private void addReplicas(
            int first,
            int shift,
            int replicationFactor,
            List<Integer> chosen,
            @Nullable Set<String> racks) {
        int others = ring.size() - 1;
        for (int i = 0; i < others && chosen.size() < replicationFactor; i++) {
            var next = ring.get((first + 1 + (shift - 1 + i) % others) % ring.size());
            if (!chosen.contains(next.id()) && (racks == null || racks.add(rackOf(next)))) {
                chosen.add(next.id());
            }
        }
    }

    private static String rackOf(Candidate candidate) {
        return candidate.rack() == null ? "" : candidate.rack();
    }
}
