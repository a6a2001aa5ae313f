package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Reconciles members with the target assignment. A partition is assigned to its new owner only
/// after the previous owner has revoked it.
record AssignmentReconciler(
        ConsumerMembers members, TargetAssignment target, MemberTimeouts timeouts) {
    /// Moves a member as close to its target assignment as is currently possible.
    ///
    /// @param owned the partitions that the member owns, if the heartbeat reports them
    /// @param acknowledgedEpoch the last member epoch that the member is known to have received
    /// @return whether the member's assignment changed
    boolean reconcile(
            ConsumerMember member,
            Optional<Set<PartitionId>> owned,
            int acknowledgedEpoch,
            long nowMs) {
        if (member.epoch == target.epoch()
                && !member.hasUnreleasedPartitions
                && member.pendingRevocation.isEmpty()
                && !target.isOutdated()) {
            return false;
        }
        var before = member.assigned();
        if (!member.pendingRevocation.isEmpty()) {
            if (!hasRevoked(owned, member.pendingRevocation)) {
                // A pending revocation completes before the member follows a newer target.
                revokeUnsubscribed(member);
                return !member.assigned().equals(before);
            }
            members.release(member, member.pendingRevocation);
            member.pendingRevocation = Set.of();
            timeouts.maybeCancelRebalanceTimeout(member);
        }
        var targetPartitions = target.assignable(member);
        var toRevoke = new HashSet<>(member.partitions);
        toRevoke.removeAll(targetPartitions);
        if (!toRevoke.isEmpty()) {
            if (!hasRevoked(owned, toRevoke)) {
                member.pendingRevocation = toRevoke;
                timeouts.startRebalanceTimeout(member, nowMs);
                return !member.assigned().equals(before);
            }
            members.release(member, toRevoke);
        }
        timeouts.maybeCancelRebalanceTimeout(member);
        member.hasUnreleasedPartitions = false;
        for (var partition : targetPartitions) {
            if (!member.partitions.contains(partition)
                    && !members.tryAssign(member, partition, target.epoch())) {
                member.hasUnreleasedPartitions = true;
            }
        }
        if (member.epoch != target.epoch()) {
            // The member may have missed the epochs in between.
            member.previousEpoch = acknowledgedEpoch;
            member.epoch = target.epoch();
            members.markChanged(member);
        }
        return !member.assigned().equals(before);
    }

    private static boolean hasRevoked(
            Optional<Set<PartitionId>> owned, Set<PartitionId> partitions) {
        return owned.isPresent() && Collections.disjoint(owned.get(), partitions);
    }

    private void revokeUnsubscribed(ConsumerMember member) {
        var subscribedIds = target.topicIdsOf(member);
        var pendingRevocation = new HashSet<>(member.pendingRevocation);
        member.partitions.stream()
                .filter(partition -> !subscribedIds.contains(partition.topicId()))
                .forEach(pendingRevocation::add);
        member.pendingRevocation = pendingRevocation;
    }

    /// Returns true if a classic protocol member must rejoin: the upgrade interrupted a rebalance,
    /// it has partitions to revoke, or all partitions that it lacks are available. A rejoin
    /// interrupts consumption, so none is requested for only some of the partitions, and a member
    /// whose assignment is unchanged keeps its epoch.
    boolean mustRejoin(ConsumerMember member) {
        var targetPartitions = target.assignable(member);
        return member.isRejoinPending()
                || !member.pendingRevocation.isEmpty()
                || !targetPartitions.containsAll(member.partitions)
                || (member.partitions.size() < targetPartitions.size()
                        && targetPartitions.stream()
                                .allMatch(partition ->
                                        member.partitions.contains(partition)
                                                || members.isFree(partition)));
    }

    /// Returns true if the member has reached its target assignment.
    boolean isReconciled(ConsumerMember member) {
        return member.isClassic()
                ? !member.isRejoinPending()
                        && member.pendingRevocation.isEmpty()
                        && member.partitions.equals(target.of(member))
                : member.epoch == target.epoch()
                        && !member.hasUnreleasedPartitions
                        && member.pendingRevocation.isEmpty();
    }
}
