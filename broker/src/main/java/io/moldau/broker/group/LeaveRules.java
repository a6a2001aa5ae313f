package io.moldau.broker.group;

import io.moldau.broker.group.GroupAnswer.LeaverOutcome;
import io.moldau.broker.group.GroupAnswer.Left;
import io.moldau.broker.group.GroupEvent.Leave;
import io.moldau.broker.group.GroupEvent.Leaver;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Removes members from a classic group, on a LeaveGroup request from the member or an admin
/// client, or after a timeout.
final class LeaveRules {
    /// Part of the reason that Kafka's consumer sends when it leaves because it exceeded
    /// `max.poll.interval.ms`.
    private static final String POLL_TIMEOUT = "poll timeout";

    private final GroupState group;
    private final Roster roster;

    LeaveRules(GroupState group) {
        this.group = group;
        this.roster = group.roster();
    }

    void onLeave(Leave leave, long nowMs) {
        var outcomes = new ArrayList<LeaverOutcome>();
        var causes = new ArrayList<Cause>();
        for (var leaver : leave.leavers()) {
            var error = takeOut(leaver, causes);
            outcomes.add(new LeaverOutcome(leaver.memberId(), leaver.instanceId(), error));
        }
        group.answer(leave.caller(), new Left(outcomes));
        carryOn(causes, nowMs);
    }

    private Errors takeOut(Leaver leaver, List<Cause> causes) {
        if (group.phase() instanceof Phase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (leaver.memberId().isEmpty()) {
            // An admin client identifies a static member by its instance id alone.
            var member = roster.ofInstance(leaver.instanceId());
            return member == null ? Errors.UNKNOWN_MEMBER_ID : takeOut(member, leaver, causes);
        }
        if (roster.pending().containsKey(leaver.memberId()) && leaver.instanceId().isEmpty()) {
            roster.pending().remove(leaver.memberId());
            return Errors.NONE;
        }
        var error = roster.check(leaver.memberId(), leaver.instanceId());
        return error == Errors.NONE
                ? takeOut(roster.get(leaver.memberId()), leaver, causes)
                : error;
    }

    private Errors takeOut(Member member, Leaver leaver, List<Cause> causes) {
        group.remove(member, Errors.UNKNOWN_MEMBER_ID);
        causes.add(member.cause(kindOf(leaver), told(leaver)));
        return Errors.NONE;
    }

    static Kind kindOf(Leaver leaver) {
        return leaver.reason().contains(POLL_TIMEOUT) ? Kind.STOPPED_POLLING : Kind.LEFT;
    }

    static String told(Leaver leaver) {
        return leaver.reason().isEmpty() ? "left" : "left: " + leaver.reason();
    }

    /// Processes all timeouts that have elapsed at `nowMs`.
    void expire(long nowMs) {
        expirePending(nowMs);
        expireSessions(nowMs);
        expireSyncs(nowMs);
        switch (group.phase()) {
            case Phase.Gathering gathering when gathering.deadlineMs() <= nowMs ->
                    endGathering(gathering, nowMs);
            case Phase.Preparing preparing when preparing.deadlineMs() <= nowMs ->
                    group.completeJoin(nowMs);
            case Phase.Gathering gathering -> group.wakeBy(gathering.deadlineMs());
            case Phase.Preparing preparing -> group.wakeBy(preparing.deadlineMs());
            case Phase.Empty(), Phase.Stable(), Phase.Dead() -> {}
            case Phase.Completing _ -> {}
        }
    }

    private void endGathering(Phase.Gathering gathering, long nowMs) {
        if (gathering.prolongs()) {
            var prolonged = gathering.prolonged(nowMs, group.settings().initialRebalanceDelayMs());
            group.phase(prolonged);
            group.wakeBy(prolonged.deadlineMs());
        } else {
            group.completeJoin(nowMs);
        }
    }

    private void expirePending(long nowMs) {
        if (roster.pending().values().removeIf(deadlineMs -> deadlineMs <= nowMs)) {
            group.completeJoinIfAllAreBack(nowMs);
        }
        roster.pending().values().forEach(group::wakeBy);
    }

    private void expireSessions(long nowMs) {
        var causes = new ArrayList<Cause>();
        for (var member : roster.listed()) {
            if (member.deadlineMs() > nowMs) {
                group.wakeBy(member.deadlineMs());
            } else if (member.waitsHere()) {
                group.renewSession(member, nowMs);
            } else {
                group.remove(member, Errors.UNKNOWN_MEMBER_ID);
                causes.add(
                        member.cause(
                                Kind.SILENT,
                                "timed out: no heartbeat for %s ms".formatted(member.sessionTimeoutMs())));
            }
        }
        carryOn(causes, nowMs);
    }

    /// Removes members that joined the generation but sent no SyncGroup request in time, because
    /// their partitions would not be consumed.
    private void expireSyncs(long nowMs) {
        if (group.syncDeadlineMs() > nowMs) {
            group.wakeBy(group.syncDeadlineMs());
            return;
        }
        group.syncDeadlineMs(GroupState.NEVER);
        var causes = new ArrayList<Cause>();
        for (var member : roster.listed()) {
            if (member.owesSync()) {
                group.remove(member, Errors.UNKNOWN_MEMBER_ID);
                causes.add(member.cause(Kind.OTHER, "did not send SyncGroup within the rebalance timeout"));
            }
        }
        carryOn(causes, nowMs);
    }

    private void carryOn(List<Cause> causes, long nowMs) {
        if (causes.isEmpty()) {
            group.completeJoinIfAllAreBack(nowMs);
        } else {
            group.rebalanceOrGoOn(causes, nowMs);
        }
    }
}
