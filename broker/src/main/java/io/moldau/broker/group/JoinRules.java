package io.moldau.broker.group;

import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupEvent.Join;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Validates and processes the JoinGroup requests of a classic group.
final class JoinRules {
    private final GroupState group;
    private final Roster roster;

    JoinRules(GroupState group) {
        this.group = group;
        this.roster = group.roster();
    }

    void onJoin(Join join, long nowMs) {
        var error = refusal(join);
        if (error == Errors.GROUP_MAX_SIZE_REACHED) {
            turnAway(join, nowMs);
        } else if (error != Errors.NONE) {
            refuse(join, error);
        } else if (join.memberId().isEmpty()) {
            onNewMember(join, nowMs);
        } else {
            onKnownMember(join, nowMs);
        }
    }

    private void turnAway(Join join, long nowMs) {
        roster.pending().remove(join.memberId());
        var member = roster.get(join.memberId());
        if (member != null) {
            group.remove(member, Errors.GROUP_MAX_SIZE_REACHED);
        }
        group.answer(join.caller(), Joined.refused(Errors.GROUP_MAX_SIZE_REACHED, ""));
        group.completeJoinIfAllAreBack(nowMs);
    }

    private Errors refusal(Join join) {
        var settings = group.settings();
        if (join.sessionTimeoutMs() < settings.minSessionTimeoutMs()
                || join.sessionTimeoutMs() > settings.maxSessionTimeoutMs()) {
            return Errors.INVALID_SESSION_TIMEOUT;
        }
        if (group.phase() instanceof Phase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (!fits(join)) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (payloadBytes(join) > settings.maxBytes()) {
            return Errors.MESSAGE_TOO_LARGE;
        }
        return isFull(join) ? Errors.GROUP_MAX_SIZE_REACHED : Errors.NONE;
    }

    private boolean fits(Join join) {
        if (roster.size() == 0) {
            return !join.protocolType().isEmpty() && !join.protocols().isEmpty();
        }
        return group.protocolType().equals(Optional.of(join.protocolType()))
                && roster.fits(join.protocols());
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
        var member = roster.get(join.memberId());
        return switch (group.phase()) {
            case Phase.Empty(), Phase.Dead() -> false;
            case Phase.Gathering _, Phase.Preparing _ ->
                    (member == null || !member.hasRejoined()) && roster.rejoinedCount() >= max;
            case Phase.Completing _ -> member == null && !isHeir(join) && roster.size() >= max;
            case Phase.Stable() -> member == null && !isHeir(join) && roster.size() >= max;
        };
    }

    /// A restarted static member replaces its previous entry, so the group does not grow.
    private boolean isHeir(Join join) {
        return roster.ofInstance(join.instanceId()) != null;
    }

    private void onNewMember(Join join, long nowMs) {
        if (join.instanceId().isPresent()) {
            var old = roster.ofInstance(join.instanceId());
            if (old == null) {
                admit(join, join.newMemberId(), nowMs);
            } else {
                onStaticReturn(join, old, nowMs);
            }
        } else if (!join.idRoundTrip()) {
            admit(join, join.newMemberId(), nowMs);
        } else if (roster.pending().size() >= GroupSettings.PENDING_MEMBERS_MAX) {
            refuse(join, Errors.COORDINATOR_NOT_AVAILABLE);
        } else {
            long deadlineMs = nowMs + join.sessionTimeoutMs();
            roster.pending().put(join.newMemberId(), deadlineMs);
            group.wakeBy(deadlineMs);
            group.answer(
                    join.caller(), Joined.refused(Errors.MEMBER_ID_REQUIRED, join.newMemberId()));
        }
    }

    private void admit(Join join, String memberId, long nowMs) {
        if (roster.size() == 0) {
            group.protocolType(join.protocolType());
        }
        var member = new Member(memberId, join);
        group.addAndRebalance(
                member, join.caller(), cause(member, Kind.JOINED, "joined", join.reason()), nowMs);
    }

    private void onKnownMember(Join join, long nowMs) {
        if (roster.pending().containsKey(join.memberId())) {
            if (join.instanceId().isPresent()) {
                refuse(join, Errors.UNKNOWN_MEMBER_ID); // Only dynamic members get pending ids.
                return;
            }
            roster.pending().remove(join.memberId());
            admit(join, join.memberId(), nowMs);
            return;
        }
        var error = roster.check(join.memberId(), join.instanceId());
        if (error != Errors.NONE) {
            refuse(join, error);
            return;
        }
        var member = roster.get(join.memberId());
        switch (group.phase()) {
            case Phase.Gathering _, Phase.Preparing _ ->
                    rejoin(join, member, Kind.CALLED_BACK, "rejoined", nowMs);
            case Phase.Completing _ -> {
                if (member.protocols().equals(join.protocols())) {
                    repeatGeneration(join, member, nowMs); // Its join response was lost.
                } else {
                    rejoin(join, member, Kind.SUBSCRIPTION, "rejoined with different protocols", nowMs);
                }
            }
            case Phase.Stable() -> {
                if (roster.isLeader(member)) {
                    // The leader has seen a change that needs a new assignment, such as added
                    // partitions.
                    rejoin(join, member, Kind.TOPICS, "rejoined as the leader to compute a new assignment", nowMs);
                } else if (!member.protocols().equals(join.protocols())) {
                    rejoin(
                            join,
                            member,
                            Kind.SUBSCRIPTION,
                            "rejoined with a different subscription",
                            nowMs);
                } else {
                    repeatGeneration(join, member, nowMs);
                }
            }
            case Phase.Empty(), Phase.Dead() -> refuse(join, Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private void rejoin(Join join, Member member, Kind kind, String what, long nowMs) {
        roster.renew(member, join);
        group.parkJoin(member, join.caller(), nowMs);
        group.rebalanceOrGoOn(List.of(cause(member, kind, what, join.reason())), nowMs);
    }

    private void repeatGeneration(Join join, Member member, long nowMs) {
        boolean withMembers = group.phase() instanceof Phase.Completing && roster.isLeader(member);
        group.renewSession(member, nowMs);
        group.answer(join.caller(), group.currentGeneration(member, withMembers, false));
    }

    /// Processes the join of a static member that has restarted and has no member id. If its
    /// protocol and subscription are unchanged, it keeps its assignment without a rebalance.
    private void onStaticReturn(Join join, Member old, long nowMs) {
        var leaderBefore = roster.leaderId().orElse("");
        var heir = new Member(join.newMemberId(), join);
        group.fence(old, heir);
        var cause = cause(heir, Kind.CAME_BACK, "rejoined after a restart", join.reason());
        switch (group.phase()) {
            case Phase.Stable() -> {
                if (changesNothing(old, heir)) {
                    takePlace(join, heir, leaderBefore, nowMs);
                } else {
                    group.parkJoin(heir, join.caller(), nowMs);
                    group.prepareRebalance(List.of(cause), nowMs);
                }
            }
            // The leader may be assigning partitions to the old member id, so the join phase must
            // run again.
            case Phase.Completing _, Phase.Gathering _, Phase.Preparing _ -> {
                group.parkJoin(heir, join.caller(), nowMs);
                group.rebalanceOrGoOn(List.of(cause), nowMs);
            }
            case Phase.Empty(), Phase.Dead() -> refuse(join, Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private void takePlace(Join join, Member heir, String leaderBefore, long nowMs) {
        group.renewSession(heir, nowMs);
        boolean leads = roster.isLeader(heir);
        // A client without `skipAssignment` would compute a new assignment if it were the leader.
        // It receives the old leader id instead, which differs from its new member id.
        var answer =
                join.maySkipAssignment()
                        ? group.currentGeneration(heir, leads, leads)
                        : group.currentGeneration(heir.id(), leaderBefore, false, false);
        group.answerOnceSaved(join.caller(), answer);
    }

    private boolean changesNothing(Member old, Member heir) {
        var protocol = group.protocolName().orElse("");
        return protocol.equals(roster.selectProtocol())
                && topicsOf(old, protocol).equals(topicsOf(heir, protocol));
    }

    /// Extracts the topics, because the rest of the metadata, such as the owned partitions in an
    /// assignor's user data, may change in a restart without affecting the subscription.
    private Optional<Set<String>> topicsOf(Member member, String protocol) {
        return group.protocolType().equals(Optional.of(Subscriptions.CONSUMER))
                ? Subscriptions.of(member.metadata(protocol))
                : Optional.empty();
    }

    private void refuse(Join join, Errors error) {
        group.answer(join.caller(), Joined.refused(error, join.memberId()));
    }

    /// Omits a client's reason that only says that it rejoins with the member id that it has just
    /// received.
    private static Cause cause(Member member, Kind kind, String what, String reason) {
        return member.cause(
                kind,
                reason.isEmpty() || reason.endsWith(member.id()) ? what : what + ": " + reason);
    }
}
