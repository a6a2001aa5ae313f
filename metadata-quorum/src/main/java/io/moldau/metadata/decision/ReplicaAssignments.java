package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.placement.LeaderChoice;
import io.moldau.metadata.placement.ReplicaPlacement;
import io.moldau.metadata.placement.ReplicaPlacement.Candidate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates automatic and manual replica assignments and creates partitions from them.
final class ReplicaAssignments {
    /// The maximum number of partitions that one command may create, which bounds the time to apply
    /// it.
    static final int MAX_NEW_PARTITIONS = 10_000;

    private ReplicaAssignments() {}

    static boolean isEligible(int nodeId, ClusterImage image) {
        var node = image.node(nodeId);
        return node != null && node.eligible();
    }

    /// Returns the candidates for new replicas: the eligible nodes, or all registered nodes if too
    /// few are eligible.
    private static List<Candidate> candidates(int replicationFactor, ClusterImage image) {
        var eligible = new ArrayList<Candidate>();
        var all = new ArrayList<Candidate>();
        for (var node : image.nodes().values()) {
            var candidate = new Candidate(node.id(), node.rack());
            all.add(candidate);
            if (node.eligible()) {
                eligible.add(candidate);
            }
        }
        return eligible.size() >= replicationFactor ? eligible : all;
    }

    static @Nullable Rejected checkPartitionLimit(int newPartitions) {
        return newPartitions <= MAX_NEW_PARTITIONS
                ? null
                : new Rejected(
                        Errors.POLICY_VIOLATION,
                        "Cannot create %s partitions: the limit for one request is %s."
                                .formatted(newPartitions, MAX_NEW_PARTITIONS));
    }

    static @Nullable Rejected checkPlacement(int replicationFactor, ClusterImage image) {
        int registered = image.nodes().size();
        if (replicationFactor > registered) {
            return new Rejected(
                    Errors.INVALID_REPLICATION_FACTOR,
                    ("Unable to replicate the partition %s time(s): The target replication factor"
                                            + " of %s cannot be reached because only %s broker(s) are registered.")
                                    .formatted(replicationFactor, replicationFactor, registered)
                            + ExcludedNodes.describeAll(image));
        }
        return image.nodes().values().stream().anyMatch(NodeImage::eligible)
                ? null
                : new Rejected(
                        Errors.INVALID_REPLICATION_FACTOR,
                        ("Unable to replicate the partition %s time(s): All brokers are"
                                        + " currently fenced.")
                                .formatted(replicationFactor));
    }

    static List<PartitionImage> place(
            int firstPartition,
            int partitionCount,
            int replicationFactor,
            long seed,
            ClusterImage image) {
        var placed =
                ReplicaPlacement.place(
                        candidates(replicationFactor, image),
                        firstPartition,
                        partitionCount,
                        replicationFactor,
                        seed);
        return toPartitions(withEligibleReplica(placed, image), image);
    }

    /// Replaces the last replica with an eligible node in each partition that has no eligible
    /// replica.
    private static List<List<Integer>> withEligibleReplica(
            List<List<Integer>> placed, ClusterImage image) {
        var live = image.nodes().values().stream().filter(NodeImage::eligible).toList();
        var assignment = new ArrayList<List<Integer>>(placed.size());
        for (var replicas : placed) {
            if (replicas.stream().noneMatch(id -> isEligible(id, image))) {
                var replaced = new ArrayList<>(replicas.subList(0, replicas.size() - 1));
                replaced.add(live.get(assignment.size() % live.size()).id());
                assignment.add(List.copyOf(replaced));
            } else {
                assignment.add(replicas);
            }
        }
        return assignment;
    }

    /// Returns the rejection for an invalid manual assignment, or null if it is valid.
    ///
    /// @param replicationFactor the required number of replicas, or 0 to use that of the first
    ///   partition
    static @Nullable Rejected checkManualAssignment(
            List<List<Integer>> assignment, ClusterImage image, int replicationFactor) {
        int expected = replicationFactor == 0 ? assignment.getFirst().size() : replicationFactor;
        for (var replicas : assignment) {
            var error = replicasError(replicas, expected, image);
            if (error != null) {
                return new Rejected(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "The manual partition assignment " + error);
            }
        }
        return null;
    }

    private static @Nullable String replicasError(
            List<Integer> replicas, int expected, ClusterImage image) {
        if (replicas.isEmpty()) {
            return "includes an empty replica list.";
        }
        if (replicas.size() != expected) {
            return "includes a partition with %s replica(s), where %s are expected."
                    .formatted(replicas.size(), expected);
        }
        if (new HashSet<>(replicas).size() != replicas.size()) {
            return "includes a broker more than once: %s.".formatted(replicas);
        }
        var excluded = ExcludedNodes.describeFirst(replicas, image);
        if (excluded != null) {
            return "includes %s.".formatted(excluded);
        }
        for (int id : replicas) {
            if (image.node(id) == null) {
                return "includes broker %s, but no such broker is registered.".formatted(id);
            }
        }
        for (int id : replicas) {
            if (isEligible(id, image)) {
                return null;
            }
        }
        return "includes only brokers that are fenced or shutting down: %s.".formatted(replicas);
    }

    /// Creates the partitions of an assignment. The initial ISR consists of the eligible replicas,
    /// of which there is at least one.
    static List<PartitionImage> toPartitions(List<List<Integer>> assignment, ClusterImage image) {
        var partitions = new PartitionImage[assignment.size()];
        var health = new ReplicaHealth(image.nodes(), null);
        for (int i = 0; i < partitions.length; i++) {
            var replicas = List.copyOf(assignment.get(i));
            var isr = initialIsr(replicas, image);
            int leader =
                    LeaderChoice.leader(
                                    replicas, isr, id -> isEligible(id, image), health::severity)
                            .orElse(PartitionImage.NO_LEADER);
            partitions[i] = PartitionImage.created(leader, replicas, isr);
        }
        return List.of(partitions);
    }

    /// Returns the `replicas` list itself if all are eligible, which saves a second list for most
    /// partitions.
    private static List<Integer> initialIsr(List<Integer> replicas, ClusterImage image) {
        for (int id : replicas) {
            if (!isEligible(id, image)) {
                return replicas.stream().filter(other -> isEligible(other, image)).toList();
            }
        }
        return replicas;
    }
}
