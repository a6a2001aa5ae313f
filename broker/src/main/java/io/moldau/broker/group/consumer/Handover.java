package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// How partitions go from one member to another: who has too many lets go of them first, and only
/// then may somebody else have them.
final class Handover {
    private final ConsumerMembers members;
    private final Target target;
    private final Sessions sessions;

    Handover(ConsumerMembers members, Target target, Sessions sessions) {
        this.members = members;
        this.target = target;
        this.sessions = sessions;
    }

    /// Brings a member as near to its share as it can come now.
    ///
    /// @param owned what it reads, if it says so
    /// @param heardEpoch the last one that it has heard of for certain
    /// @return whether it may read something else than before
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
            // Of those that came in between it has not heard.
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

    /// Whether a member that learns by joining what it may read would learn something new: it is to
    /// let go of something, or can have all that it lacks. To join for less would stop it for
    /// nothing, so whose share stays the same stays in its epoch.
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

    /// Whether a member is where it is to be.
    boolean isThere(ConsumerMember member) {
        return member.isClassic()
                ? member.leaving.isEmpty() && member.partitions.equals(target.of(member))
                : member.epoch == target.epoch() && !member.waits && member.leaving.isEmpty();
    }
}
