package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// What the members of a group of KIP-848 may do that speak the classic protocol.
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

    /// Decides whether somebody may join under that id: as a static member only who was that one
    /// last. And who was put out without knowing it, and reads on, is to stop first.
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

    /// What a member said when it joined.
    public Optional<Classic> get(String memberId) {
        var member = members.get(memberId);
        return member == null ? Optional.empty() : member.classic;
    }

    /// Whether nobody speaks the other protocol any more.
    public boolean areAmongThemselves() {
        return members.size() > 0 && members.all().stream().allMatch(ConsumerMember::isClassic);
    }
}
