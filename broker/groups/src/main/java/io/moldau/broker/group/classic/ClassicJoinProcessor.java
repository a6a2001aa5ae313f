package io.moldau.broker.group.classic;

import io.moldau.broker.group.classic.GroupEvent.Join;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Validates and processes the JoinGroup requests of a classic group.
final class ClassicJoinProcessor {
    private final ClassicGroupState group;
    private final ClassicGroupMembers members;

    ClassicJoinProcessor(ClassicGroupState group) {
        this.group = group;
        this.members = group.members();
    }

    void onJoin(Join join, long nowMs) {
        var error = validateJoin(join);
        if (error == Errors.GROUP_MAX_SIZE_REACHED) {
            rejectGroupFull(join, nowMs);
        } else if (error != Errors.NONE) {
            reject(join, error);
        } else if (join.memberId().isEmpty()) {
            onNewMember(join, nowMs);
        } else {
            onKnownMember(join, nowMs);
        }
    }

    private void rejectGroupFull(Join join, long nowMs) {
        members.pending().remove(join.memberId());
        var member = members.get(join.memberId());
        if (member != null) {
            group.remove(member, Errors.GROUP_MAX_SIZE_REACHED);
        }
        group.respond(join.caller(), JoinGroupResult.rejected(Errors.GROUP_MAX_SIZE_REACHED, ""));
        group.maybeCompleteJoin(nowMs);
    }

    private Errors validateJoin(Join join) {
        if (group.phase() instanceof ClassicGroupPhase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (!supportsProtocols(join)) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (payloadBytes(join) > group.settings().maxBytes()) {
            return Errors.MESSAGE_TOO_LARGE;
        }
        return isFull(join) ? Errors.GROUP_MAX_SIZE_REACHED : Errors.NONE;
    }

    private boolean supportsProtocols(Join join) {
        if (members.size() == 0) {
            return !join.protocolType().isEmpty() && !join.protocols().isEmpty();
        }
        return group.protocolType().equals(Optional.of(join.protocolType()))
                && members.supportsProtocols(join.protocols());
    }

    private static long payloadBytes(Join join) {
        return join.protocols().stream()
                .mapToLong(p -> (long) p.name().length() + p.metadata().size())
                .sum();
    }

    /// During a rebalance only members that have rejoined count toward the limit, so that the
    /// members of a full group can be replaced. Otherwise all members count.
    private boolean isFull(Join join) {
        int max = group.settings().maxSize();
        var member = members.get(join.memberId());
        return switch (group.phase()) {
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Dead() -> false;
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    (member == null || !member.hasRejoined()) && members.rejoinedCount() >= max;
            case ClassicGroupPhase.CompletingRebalance _ ->
                    member == null && !replacesStaticMember(join) && members.size() >= max;
            case ClassicGroupPhase.Stable() ->
                    member == null && !replacesStaticMember(join) && members.size() >= max;
        };
    }

    /// A restarted static member replaces its previous entry, so the group does not grow.
    private boolean replacesStaticMember(Join join) {
        return members.byInstanceId(join.instanceId()) != null;
    }

    private void onNewMember(Join join, long nowMs) {
        if (join.instanceId().isPresent()) {
            var old = members.byInstanceId(join.instanceId());
            if (old == null) {
                addMember(join, join.newMemberId(), nowMs);
            } else {
                onStaticMemberRestart(join, old, nowMs);
            }
        } else if (!join.requiresKnownMemberId()) {
            addMember(join, join.newMemberId(), nowMs);
        } else if (members.pending().size() >= ClassicGroupSettings.PENDING_MEMBERS_MAX) {
            reject(join, Errors.COORDINATOR_NOT_AVAILABLE);
        } else {
            long deadlineMs = nowMs + join.sessionTimeoutMs();
            members.pending().put(join.newMemberId(), deadlineMs);
            group.wakeBy(deadlineMs);
            group.respond(
                    join.caller(),
                    JoinGroupResult.rejected(Errors.MEMBER_ID_REQUIRED, join.newMemberId()));
        }
    }

    private void addMember(Join join, String memberId, long nowMs) {
        if (members.size() == 0) {
            group.protocolType(join.protocolType());
        }
        var member = new ClassicGroupMember(memberId, join);
        group.addAndRebalance(
                member,
                join.caller(),
                rebalanceReason(member, Kind.JOINED, "joined", join.reason()),
                nowMs);
    }

    private void onKnownMember(Join join, long nowMs) {
        if (members.pending().containsKey(join.memberId())) {
            if (join.instanceId().isPresent()) {
                reject(join, Errors.UNKNOWN_MEMBER_ID); // Only dynamic members get pending ids.
                return;
            }
            members.pending().remove(join.memberId());
            addMember(join, join.memberId(), nowMs);
            return;
        }
        var error = members.validateMember(join.memberId(), join.instanceId());
        if (error != Errors.NONE) {
            reject(join, error);
            return;
        }
        var member = members.get(join.memberId());
        switch (group.phase()) {
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    rejoin(join, member, Kind.CALLED_BACK, "rejoined", nowMs);
            case ClassicGroupPhase.CompletingRebalance _ -> {
                if (member.protocols().equals(join.protocols())) {
                    resendJoinResult(join, member, nowMs); // Its join response was lost.
                } else {
                    rejoin(
                            join,
                            member,
                            Kind.SUBSCRIPTION,
                            "rejoined with different protocols",
                            nowMs);
                }
            }
            case ClassicGroupPhase.Stable() -> {
                if (members.isLeader(member)) {
                    // The leader has seen a change that needs a new assignment, such as added
                    // partitions.
                    rejoin(
                            join,
                            member,
                            Kind.TOPICS,
                            "rejoined as the leader to compute a new assignment",
                            nowMs);
                } else if (!member.protocols().equals(join.protocols())) {
                    rejoin(
                            join,
                            member,
                            Kind.SUBSCRIPTION,
                            "rejoined with a different subscription",
                            nowMs);
                } else {
                    resendJoinResult(join, member, nowMs);
                }
            }
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Dead() ->
                    reject(join, Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private void rejoin(
            Join join, ClassicGroupMember member, Kind kind, String action, long nowMs) {
        members.update(member, join);
        group.deferJoin(member, join.caller(), nowMs);
        group.startOrContinueRebalance(
                List.of(rebalanceReason(member, kind, action, join.reason())), nowMs);
    }

    private void resendJoinResult(Join join, ClassicGroupMember member, long nowMs) {
        boolean withMembers =
                group.phase() instanceof ClassicGroupPhase.CompletingRebalance
                        && members.isLeader(member);
        group.renewSession(member, nowMs);
        group.respond(join.caller(), group.joinResult(member, withMembers, false));
    }

    /// Processes the join of a static member that has restarted and has no member id. If its
    /// protocol and subscription are unchanged, it keeps its assignment without a rebalance.
    private void onStaticMemberRestart(Join join, ClassicGroupMember old, long nowMs) {
        var previousLeaderId = members.leaderId().orElse("");
        var replacement = new ClassicGroupMember(join.newMemberId(), join);
        group.replaceStaticMember(old, replacement);
        var joinReason =
                rebalanceReason(
                        replacement, Kind.CAME_BACK, "rejoined after a restart", join.reason());
        switch (group.phase()) {
            case ClassicGroupPhase.Stable() -> {
                if (isSubscriptionUnchanged(old, replacement)) {
                    replaceWithoutRebalance(join, replacement, previousLeaderId, nowMs);
                } else {
                    group.deferJoin(replacement, join.caller(), nowMs);
                    group.prepareRebalance(List.of(joinReason), nowMs);
                }
            }
            // The leader may be assigning partitions to the old member id, so the join phase must
            // run again.
            case ClassicGroupPhase.CompletingRebalance _,
                    ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ -> {
                group.deferJoin(replacement, join.caller(), nowMs);
                group.startOrContinueRebalance(List.of(joinReason), nowMs);
            }
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Dead() ->
                    reject(join, Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private void replaceWithoutRebalance(
            Join join, ClassicGroupMember replacement, String previousLeaderId, long nowMs) {
        group.renewSession(replacement, nowMs);
        boolean isLeader = members.isLeader(replacement);
        // A client without `skipAssignment` would compute a new assignment if it were the leader.
        // It receives the old leader id instead, which differs from its new member id.
        var response =
                join.supportsSkipAssignment()
                        ? group.joinResult(replacement, isLeader, isLeader)
                        : group.joinResult(replacement.id(), previousLeaderId, false, false);
        group.respondOnceSaved(join.caller(), response);
    }

    private boolean isSubscriptionUnchanged(
            ClassicGroupMember old, ClassicGroupMember replacement) {
        var protocol = group.protocolName().orElse("");
        return protocol.equals(members.selectProtocol())
                && topicsOf(old, protocol).equals(topicsOf(replacement, protocol));
    }

    /// Extracts the topics, because the rest of the metadata, such as the owned partitions in an
    /// assignor's user data, may change in a restart without affecting the subscription.
    private Optional<Set<String>> topicsOf(ClassicGroupMember member, String protocol) {
        return group.protocolType().equals(Optional.of(ClassicSubscriptions.CONSUMER))
                ? ClassicSubscriptions.of(member.metadata(protocol))
                : Optional.empty();
    }

    private void reject(Join join, Errors error) {
        group.respond(join.caller(), JoinGroupResult.rejected(error, join.memberId()));
    }

    /// Omits a client's reason that only says that it rejoins with the member id that it has just
    /// received.
    private static RebalanceReason rebalanceReason(
            ClassicGroupMember member, Kind kind, String action, String clientReason) {
        return member.rebalanceReason(
                kind,
                clientReason.isEmpty() || clientReason.endsWith(member.id())
                        ? action
                        : action + ": " + clientReason);
    }
}
