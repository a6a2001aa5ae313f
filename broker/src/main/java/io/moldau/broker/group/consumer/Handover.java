package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Reconciles members with the target assignment. A partition is assigned to its new owner only
/// after the previous owner has revoked it.
final class Handover {
    private final ConsumerMembers members;
    private final Target target;
    private final Sessions sessions;

    Handover(ConsumerMembers members, Target target, Sessions sessions) {
        this.members = members;
        this.target = target;
        this.sessions = sessions;
    }

    /// Moves a member as close to its target assignment as is currently possible.
    ///
    /// @param owned the partitions that the member owns, if the heartbeat reports them
    /// @param heardEpoch the last member epoch that the member is known to have received
    /// @return whether the member's assignment changed
    boolean advance(
            ConsumerMember member, Optional<Set<PartitionId>> owned, int heardEpoch, long nowMs) {
        if (member.epoch == target.epoch()
                && !member.waits
                && member.leaving.isEmpty()
                && !target.isOutdated()) {
            return false;
        }
        var before = member.assigned();
        if (!member.leaving.isEmpty()) {
            if (!hasRevoked(owned, member.leaving)) {
                // A pending revocation completes before the member follows a newer target.
                revokeUnsubscribed(member);
                return !member.assigned().equals(before);
            }
            members.release(member, member.leaving);
            member.leaving = Set.of();
            sessions.onFollowed(member);
        }
        var share = target.assignable(member);
        var surplus = new HashSet<>(member.partitions);
        surplus.removeAll(share);
        if (!surplus.isEmpty()) {
            if (!hasRevoked(owned, surplus)) {
                member.leaving = surplus;
                sessions.awaitRelease(member, nowMs);
                return !member.assigned().equals(before);
            }
            members.release(member, surplus);
        }
        sessions.onFollowed(member);
        member.waits = false;
        for (var partition : share) {
            if (!member.partitions.contains(partition)
                    && !members.take(member, partition, target.epoch())) {
                member.waits = true;
            }
        }
        if (member.epoch != target.epoch()) {
            // The member may have missed the epochs in between.
            member.previousEpoch = heardEpoch;
            member.epoch = target.epoch();
            members.changed(member);
        }
        return !member.assigned().equals(before);
    }

    private static boolean hasRevoked(
            Optional<Set<PartitionId>> owned, Set<PartitionId> partitions) {
        return owned.isPresent() && Collections.disjoint(owned.get(), partitions);
    }

    private void revokeUnsubscribed(ConsumerMember member) {
        var subscribedIds = target.topicIdsOf(member);
        var leaving = new HashSet<>(member.leaving);
        member.partitions.stream()
                .filter(partition -> !subscribedIds.contains(partition.topicId()))
                .forEach(leaving::add);
        member.leaving = leaving;
    }

    /// Returns true if a classic protocol member must rejoin: it has partitions to revoke, or all
    /// partitions that it lacks are available. A rejoin interrupts consumption, so none is
    /// requested for only some of the partitions, and a member whose assignment is unchanged keeps
    /// its epoch.
    boolean isToRejoin(ConsumerMember member) {
        var share = target.assignable(member);
        return !member.leaving.isEmpty()
                || !share.containsAll(member.partitions)
                || (member.partitions.size() < share.size()
                        && share.stream()
                                .allMatch(partition ->
                                        member.partitions.contains(partition)
                                                || members.isFree(partition)));
    }

    /// Returns true if the member has reached its target assignment.
    boolean isThere(ConsumerMember member) {
        return member.isClassic()
                ? member.leaving.isEmpty() && member.partitions.equals(target.of(member))
                : member.epoch == target.epoch() && !member.waits && member.leaving.isEmpty();
    }
}
