package io.moldau.metadata.placement;

import io.moldau.metadata.placement.ReplicaPlacement.Candidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Increases the replication factor of existing partitions. Existing replicas are kept, so data is
/// copied only to the new ones. The preferred leaders are redistributed.
public final class ReplicaGrowth {
    private final List<Candidate> candidates;
    private final Map<Integer, @Nullable String> racks = new HashMap<>();
    private final Map<Integer, Integer> replicaCounts = new HashMap<>();
    private final Map<Integer, Integer> leaderCounts = new HashMap<>();

    private ReplicaGrowth(List<Candidate> candidates) {
        this.candidates = candidates;
        candidates.forEach(candidate -> racks.put(candidate.id(), candidate.rack()));
    }

    /// @param current the current replicas of each partition
    /// @param candidates the nodes that may receive replicas; at least `replicationFactor`
    /// @return the replicas of each partition: `replicationFactor` of them, or the current ones if
    ///   there are already more
    public static List<List<Integer>> grow(
            List<List<Integer>> current, List<Candidate> candidates, int replicationFactor) {
        var growth = new ReplicaGrowth(candidates);
        current.forEach(replicas ->
                replicas.forEach(id -> growth.replicaCounts.merge(id, 1, Integer::sum)));
        var grown = new ArrayList<List<Integer>>(current.size());
        for (var replicas : current) {
            grown.add(growth.withBalancedLeader(growth.addReplicas(replicas, replicationFactor)));
        }
        return List.copyOf(grown);
    }

    private List<Integer> addReplicas(List<Integer> replicas, int replicationFactor) {
        var all = new ArrayList<>(replicas);
        while (all.size() < replicationFactor) {
            var next =
                    candidates.stream()
                            .filter(candidate -> !all.contains(candidate.id()))
                            .min(
                                    Comparator.comparing((Candidate candidate) ->
                                                    usesRack(all, candidate.rack()))
                                            .thenComparing(
                                                    c -> replicaCounts.getOrDefault(c.id(), 0))
                                            .thenComparingInt(Candidate::id));
            if (next.isEmpty()) {
                break;
            }
            all.add(next.get().id());
            replicaCounts.merge(next.get().id(), 1, Integer::sum);
        }
        return all;
    }

    private boolean usesRack(List<Integer> replicas, @Nullable String rack) {
        var used = new HashSet<String>();
        replicas.forEach(id -> used.add(Objects.requireNonNullElse(racks.get(id), "")));
        return used.contains(Objects.requireNonNullElse(rack, ""));
    }

    /// Moves the replica that has been the preferred leader least often to the front.
    private List<Integer> withBalancedLeader(List<Integer> replicas) {
        int first =
                replicas.stream()
                        .min(
                                Comparator.comparing(
                                                (Integer id) -> leaderCounts.getOrDefault(id, 0))
                                        .thenComparingInt(replicas::indexOf))
                        .orElseThrow();
        leaderCounts.merge(first, 1, Integer::sum);
        var ordered = new ArrayList<>(replicas);
        ordered.remove(Integer.valueOf(first));
        ordered.addFirst(first);
        return List.copyOf(ordered);
    }
}
