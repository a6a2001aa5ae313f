package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Validates and processes the requests of a consumer group's members that use the classic
/// protocol.
public final class ClassicMembers {
    private final ConsumerMembers members;
    private final Sessions sessions;
    private final Handover handover;

    ClassicMembers(ConsumerMembers members, Sessions sessions, Handover handover) {
        this.members = members;
        this.sessions = sessions;
        this.handover = handover;
    }

    Errors heartbeat(GenerationMember who, ConsumerGroupSettings settings, long nowMs) {
        var error = check(who);
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(who.memberId());
        sessions.renew(member, settings, nowMs);
        if (!handover.isToRejoin(member)) {
            return Errors.NONE;
        }
        sessions.awaitRelease(member, nowMs);
        return Errors.REBALANCE_IN_PROGRESS;
    }

    Errors sync(GenerationMember who, ConsumerGroupSettings settings, long nowMs) {
        var error = check(who);
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(who.memberId());
        sessions.renew(member, settings, nowMs);
        if (member.leaving.isEmpty() && handover.isToRejoin(member)) {
            return Errors.REBALANCE_IN_PROGRESS;
        }
        sessions.onFollowed(member);
        return Errors.NONE;
    }

    /// Validates the member id, the instance id and the generation of a request.
    public Errors check(GenerationMember who) {
        var error = members.refusal(who.memberId(), who.instanceId());
        if (error != Errors.NONE) {
            return error;
        }
        var member = members.get(who.memberId());
        if (!member.isClassic()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return member.epoch == who.generation() ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    /// Validates a JoinGroup request that has a member id. A static member must use the current
    /// member id of its instance. A member that was removed and still reports owned partitions is
    /// rejected, so that it stops consuming them first.
    public Errors admit(String memberId, Optional<String> instanceId, Set<PartitionId> owned) {
        var holder = members.ofInstance(instanceId);
        if (holder != null && !holder.id.equals(memberId)) {
            return Errors.FENCED_INSTANCE_ID;
        }
        if (holder == null && instanceId.isPresent()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return members.get(memberId) == null && !owned.isEmpty()
                ? Errors.UNKNOWN_MEMBER_ID
                : Errors.NONE;
    }

    /// Whether all current members support one of the protocols, as a classic group requires.
    public boolean fits(Collection<String> protocols) {
        return protocols.stream()
                .anyMatch(name -> members.all().stream().allMatch(member -> member.offers(name)));
    }

    /// Returns the session timeout and protocols from the member's JoinGroup request.
    public Optional<Classic> get(String memberId) {
        var member = members.get(memberId);
        return member == null ? Optional.empty() : member.classic;
    }

    /// Returns true if the group has members and all of them use the classic protocol.
    public boolean areAmongThemselves() {
        return members.size() > 0 && members.all().stream().allMatch(ConsumerMember::isClassic);
    }
}
