package io.moldau.metadata;

import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.PossibleLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The replicas, leader and ISR of a partition.
///
/// @param leader the leader's node ID, or [#NO_LEADER]
/// @param leaderEpoch increases with every leader change, including a restart of the leader
/// @param partitionEpoch increases with every change of any field
/// @param replicas the replicas, preferred leader first. During a reassignment, the target replicas
///   come before those being removed
/// @param isr the in-sync replicas; empty only if there is no leader
/// @param elr the eligible leader replicas, which are not in the ISR but are known to have all
///   committed records (KIP-966)
/// @param lastKnownElr the last leader of a leaderless partition, which is the best candidate when
///   the ISR and the ELR are empty
/// @param addingReplicas the replicas that a reassignment is adding; empty if none is in progress
/// @param removingReplicas the replicas that are removed when the reassignment completes
/// @param comparison null unless a replica has left the ISR or the ELR with a possible loss and
///   nothing has been committed since, or an unclean election is in progress
/// @param possibleLoss null unless a leader was once elected by a comparison of logs
/// @param removals for each former replica, the leader epoch in which it was removed; see
///   [FeatureLevel#REPLICA_REMOVALS]
public record PartitionImage(
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        @Nullable LogComparison comparison,
        @Nullable PossibleLoss possibleLoss,
        Map<Integer, Integer> removals) {
    public static final int NO_LEADER = -1;

    /// Creates a partition whose logs were never compared, and that has no former replicas.
    public PartitionImage(
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            List<Integer> addingReplicas,
            List<Integer> removingReplicas) {
        this(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                elr,
                lastKnownElr,
                addingReplicas,
                removingReplicas,
                null,
                null,
                Map.of());
    }

    /// Creates a partition that is not being reassigned.
    public PartitionImage(
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> elr,
            List<Integer> lastKnownElr) {
        this(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                elr,
                lastKnownElr,
                List.of(),
                List.of());
    }

    /// Returns the initial state of a new partition.
    public static PartitionImage created(int leader, List<Integer> replicas, List<Integer> isr) {
        return new PartitionImage(leader, 0, 0, replicas, isr, List.of(), List.of());
    }

    public PartitionImage withEpochs(int newLeaderEpoch, int newPartitionEpoch) {
        return with(newLeaderEpoch, newPartitionEpoch, possibleLoss);
    }

    /// Also increases the partition epoch.
    public PartitionImage withPossibleLoss(PossibleLoss loss) {
        return with(leaderEpoch, partitionEpoch + 1, loss);
    }

    private PartitionImage with(
            int newLeaderEpoch, int newPartitionEpoch, @Nullable PossibleLoss loss) {
        return new PartitionImage(
                leader,
                newLeaderEpoch,
                newPartitionEpoch,
                replicas,
                isr,
                elr,
                lastKnownElr,
                addingReplicas,
                removingReplicas,
                comparison,
                loss,
                removals);
    }

    /// Returns true if the node is known to have all committed records, if its disk has kept what
    /// it has synced and it has acknowledged nothing else.
    public boolean hasCommittedRecordsOn(int nodeId) {
        return isr.contains(nodeId) || elr.contains(nodeId) || syncedReplicas().contains(nodeId);
    }

    /// See [LogComparison#synced()].
    public List<Integer> syncedReplicas() {
        return comparison == null ? List.of() : comparison.synced();
    }

    /// Returns true if the node's replica was removed after the given leader epoch.
    public boolean wasRemovedAfter(int nodeId, int epoch) {
        return removals.getOrDefault(nodeId, Integer.MIN_VALUE) > epoch;
    }

    /// Returns true while the replicas must report their logs for an election.
    public boolean isComparingLogs() {
        return leader == NO_LEADER && comparison != null;
    }

    /// See [LogComparison#awaitsMissingLog()].
    public boolean awaitsMissingLog() {
        return leader == NO_LEADER
                && elr.isEmpty()
                && comparison != null
                && comparison.awaitsMissingLog();
    }

    /// Returns true from the start of a reassignment until it completes or is cancelled.
    public boolean reassigning() {
        return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
    }

    /// Returns the replicas without those that a reassignment is adding.
    public List<Integer> originalReplicas() {
        return replicas.stream().filter(id -> !addingReplicas.contains(id)).toList();
    }

    /// Returns the number of replicas without those that a reassignment is adding.
    public int originalReplicaCount() {
        return replicas.size() - addingReplicas.size();
    }

    /// Returns true if there is no leader, and no replica is known to have the records. Starting a
    /// node does not help then.
    public boolean needsUncleanElection() {
        return leader == NO_LEADER && elr.isEmpty() && lastKnownElr.isEmpty() && comparison == null;
    }

    /// Returns true if the ISR is smaller than the replication factor. As in Kafka, a reassignment
    /// alone does not cause that.
    public boolean isUnderReplicated() {
        return isr.size() < originalReplicaCount();
    }

    /// Returns the replicas that the partition has once any reassignment in progress has completed.
    public List<Integer> targetReplicas() {
        if (removingReplicas.isEmpty()) {
            return replicas;
        }
        var target = new ArrayList<>(replicas);
        target.removeAll(removingReplicas);
        return List.copyOf(target);
    }
}
