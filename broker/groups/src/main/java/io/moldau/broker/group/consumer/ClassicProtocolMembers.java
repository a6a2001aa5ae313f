package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Validates and processes the requests of a consumer group's members that use the classic
/// protocol.
public final class ClassicProtocolMembers {
    private final ConsumerMembers members;
    private final MemberTimeouts timeouts;
    private final AssignmentReconciler reconciler;

    ClassicProtocolMembers(
            ConsumerMembers members, MemberTimeouts timeouts, AssignmentReconciler reconciler) {
        this.members = members;
        this.timeouts = timeouts;
        this.reconciler = reconciler;
    }

    Errors heartbeat(ClassicMemberIdentity identity, ConsumerGroupSettings settings, long nowMs) {
        var error = validate(identity);
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(identity.memberId());
        timeouts.renewSession(member, settings, nowMs);
        if (!reconciler.mustRejoin(member)) {
            return Errors.NONE;
        }
        timeouts.startRebalanceTimeout(member, nowMs);
        return Errors.REBALANCE_IN_PROGRESS;
    }

    Errors sync(ClassicMemberIdentity identity, ConsumerGroupSettings settings, long nowMs) {
        var error = validate(identity);
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(identity.memberId());
        timeouts.renewSession(member, settings, nowMs);
        if (member.pendingRevocation.isEmpty() && reconciler.mustRejoin(member)) {
            return Errors.REBALANCE_IN_PROGRESS;
        }
        timeouts.maybeCancelRebalanceTimeout(member);
        return Errors.NONE;
    }

    /// Validates the member id, the instance id and the generation of a request.
    public Errors validate(ClassicMemberIdentity identity) {
        var error = members.validateMember(identity.memberId(), identity.instanceId());
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(identity.memberId());
        if (!member.isClassic()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return member.epoch == identity.generation() ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    /// Validates a JoinGroup request that has a member id. A static member must use the current
    /// member id of its instance. A member that was removed and still reports owned partitions is
    /// rejected, so that it stops consuming them first.
    public Errors validateJoin(
            String memberId, Optional<String> instanceId, Set<PartitionId> owned) {
        var staticMember = members.byInstanceId(instanceId);
        if (staticMember != null && !staticMember.id.equals(memberId)) {
            return Errors.FENCED_INSTANCE_ID;
        }
        if (staticMember == null && instanceId.isPresent()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return members.get(memberId) == null && !owned.isEmpty()
                ? Errors.UNKNOWN_MEMBER_ID
                : Errors.NONE;
    }

    /// Whether all current members support one of the protocols, as a classic group requires.
    public boolean supportsProtocols(Collection<String> protocols) {
        return protocols.stream()
                .anyMatch(name ->
                        members.all().stream().allMatch(member -> member.supportsProtocol(name)));
    }

    /// Returns the session timeout and protocols from the member's JoinGroup request.
    public Optional<Classic> get(String memberId) {
        var member = members.get(memberId);
        return member == null ? Optional.empty() : member.classic;
    }

    /// Returns true if the group has members and all of them use the classic protocol.
    public boolean areOnlyMembers() {
        return members.size() > 0 && members.all().stream().allMatch(ConsumerMember::isClassic);
    }
}
