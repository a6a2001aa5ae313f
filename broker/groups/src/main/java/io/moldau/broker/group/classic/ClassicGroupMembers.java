package io.moldau.broker.group.classic;

import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.env.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The members of a classic group in join order, its leader, and the member ids that were issued
/// and not yet used.
final class ClassicGroupMembers {
    private final Map<String, ClassicGroupMember> members = new LinkedHashMap<>();
    private final Map<String, String> idsByInstance = new HashMap<>();

    /// The member ids that were issued with `MEMBER_ID_REQUIRED`, and their deadlines.
    private final Map<String, Long> pending = new LinkedHashMap<>();

    /// The number of members that support each protocol. Only a protocol that all members support
    /// can be selected.
    private final Map<String, Integer> supporters = new HashMap<>();

    private int rejoined;
    private @Nullable String leaderId;

    void add(ClassicGroupMember member) {
        members.put(member.id(), member);
        member.instanceId().ifPresent(instance -> idsByInstance.put(instance, member.id()));
        updateSupporters(member.protocols(), 1);
        if (leaderId == null) {
            leaderId = member.id();
        }
    }

    void remove(ClassicGroupMember member) {
        members.remove(member.id());
        member.instanceId().ifPresent(instance -> idsByInstance.remove(instance, member.id()));
        updateSupporters(member.protocols(), -1);
        if (member.hasRejoined()) {
            rejoined--;
        }
        if (member.id().equals(leaderId)) {
            leaderId = nextLeader();
        }
    }

    /// Chooses the next leader. A member that has rejoined is preferred, because the others may
    /// have failed.
    private @Nullable String nextLeader() {
        @Nullable String first = null;
        for (var member : members.values()) {
            if (member.hasRejoined()) {
                return member.id();
            }
            first = first == null ? member.id() : first;
        }
        return first;
    }

    /// Replaces a static member with `replacement`, which becomes the leader if the old member was.
    void replace(ClassicGroupMember old, ClassicGroupMember replacement) {
        boolean wasLeader = old.id().equals(leaderId);
        remove(old);
        add(replacement);
        if (wasLeader) {
            leaderId = replacement.id();
        }
    }

    void update(ClassicGroupMember member, GroupEvent.Join join) {
        updateSupporters(member.protocols(), -1);
        member.update(join);
        updateSupporters(member.protocols(), 1);
    }

    private void updateSupporters(List<Protocol> protocols, int delta) {
        protocols.stream()
                .map(Protocol::name)
                .distinct()
                .forEach(
                        name -> supporters.merge(name, delta, (a, b) -> a + b == 0 ? null : a + b));
    }

    /// @return the member's previous deferred join, if any
    @Nullable Caller deferJoin(ClassicGroupMember member, Caller caller) {
        var previous = member.replaceDeferredJoin(caller);
        if (previous == null) {
            rejoined++;
        }
        return previous;
    }

    @Nullable Caller takeDeferredJoin(ClassicGroupMember member) {
        var caller = member.replaceDeferredJoin(null);
        if (caller != null) {
            rejoined--;
            Invariant.check(
                    rejoined >= 0,
                    "sent %s more join responses than members have rejoined",
                    -rejoined);
        }
        return caller;
    }

    /// Ensures that the leader is a member that has rejoined, so that it can compute the
    /// assignment.
    ///
    /// @return false if no member has rejoined
    boolean electRejoinedLeader() {
        var leader = leaderId == null ? null : members.get(leaderId);
        if (leader == null || !leader.hasRejoined()) {
            var next = nextLeader();
            if (next != null && members.get(next).hasRejoined()) {
                leaderId = next;
            }
        }
        return rejoined > 0;
    }

    /// Returns true if all current members support at least one of these protocols.
    boolean supportsProtocols(List<Protocol> protocols) {
        if (members.isEmpty()) {
            return !protocols.isEmpty();
        }
        return protocols.stream().anyMatch(p -> supporters.getOrDefault(p.name(), 0) == size());
    }

    /// Selects the protocol that most members prefer among those that all members support. The
    /// leader's order of preference breaks ties.
    String selectProtocol() {
        var votes = new LinkedHashMap<String, Integer>();
        if (leaderId != null) {
            members.get(leaderId).protocols().forEach(p -> votes.put(p.name(), 0));
        }
        for (var member : members.values()) {
            for (var protocol : member.protocols()) {
                if (supporters.get(protocol.name()) == size()) {
                    votes.merge(protocol.name(), 1, Integer::sum);
                    break;
                }
            }
        }
        String winner = "";
        int mostVotes = 0;
        for (var vote : votes.entrySet()) {
            if (vote.getValue() > mostVotes) {
                winner = vote.getKey();
                mostVotes = vote.getValue();
            }
        }
        return winner;
    }

    /// Validates the member id and the instance id of a request.
    Errors validateMember(String memberId, Optional<String> instanceId) {
        if (instanceId.isPresent()) {
            var currentMemberId = idsByInstance.get(instanceId.get());
            if (currentMemberId == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            if (!currentMemberId.equals(memberId)) {
                return Errors.FENCED_INSTANCE_ID;
            }
        }
        return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    int maxRebalanceTimeoutMs() {
        int max = 0;
        for (var member : members.values()) {
            max = Math.max(max, member.rebalanceTimeoutMs());
        }
        return max;
    }

    boolean allRejoined() {
        return rejoined == members.size() && pending.isEmpty();
    }

    int rejoinedCount() {
        return rejoined;
    }

    @Nullable ClassicGroupMember get(String id) {
        return members.get(id);
    }

    @Nullable ClassicGroupMember byInstanceId(Optional<String> instanceId) {
        return instanceId.map(idsByInstance::get).map(members::get).orElse(null);
    }

    Collection<ClassicGroupMember> all() {
        return members.values();
    }

    /// Returns a copy, so that members can be removed during iteration.
    List<ClassicGroupMember> snapshot() {
        return new ArrayList<>(members.values());
    }

    int size() {
        return members.size();
    }

    Optional<String> leaderId() {
        return Optional.ofNullable(leaderId);
    }

    boolean hasLeader() {
        return leaderId != null && members.containsKey(leaderId);
    }

    boolean isLeader(ClassicGroupMember member) {
        return member.id().equals(leaderId);
    }

    /// Sets the leader. An unknown member id is ignored.
    void setLeader(@Nullable String id) {
        if (id != null && members.containsKey(id)) {
            leaderId = id;
        }
    }

    Map<String, Long> pending() {
        return pending;
    }
}
