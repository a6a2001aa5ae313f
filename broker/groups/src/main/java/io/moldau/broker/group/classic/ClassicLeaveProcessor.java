package io.moldau.broker.group.classic;

import io.moldau.broker.group.classic.GroupEvent.Leave;
import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.classic.GroupResponse.MemberLeaveResult;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Removes members from a classic group, on a LeaveGroup request from the member or an admin
/// client, or after a timeout.
final class ClassicLeaveProcessor {

    private final ClassicGroupState group;
    private final ClassicGroupMembers members;

    ClassicLeaveProcessor(ClassicGroupState group) {
        this.group = group;
        this.members = group.members();
    }

    void onLeave(Leave leave, long nowMs) {
        var results = new ArrayList<MemberLeaveResult>();
        var reasons = new ArrayList<RebalanceReason>();
        for (var leaving : leave.members()) {
            var error = removeMember(leaving, reasons);
            results.add(new MemberLeaveResult(leaving.memberId(), leaving.instanceId(), error));
        }
        group.respond(leave.caller(), new LeaveGroupResult(results));
        afterRemovals(reasons, nowMs);
    }

    private Errors removeMember(LeavingMember leaving, List<RebalanceReason> reasons) {
        if (group.phase() instanceof ClassicGroupPhase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (leaving.memberId().isEmpty()) {
            // An admin client identifies a static member by its instance id alone.
            var member = members.byInstanceId(leaving.instanceId());
            return member == null
                    ? Errors.UNKNOWN_MEMBER_ID
                    : removeMember(member, leaving, reasons);
        }
        if (members.pending().containsKey(leaving.memberId()) && leaving.instanceId().isEmpty()) {
            members.pending().remove(leaving.memberId());
            return Errors.NONE;
        }
        var error = members.validateMember(leaving.memberId(), leaving.instanceId());
        return error == Errors.NONE
                ? removeMember(members.get(leaving.memberId()), leaving, reasons)
                : error;
    }

    private Errors removeMember(
            ClassicGroupMember member, LeavingMember leaving, List<RebalanceReason> reasons) {
        group.remove(member, Errors.UNKNOWN_MEMBER_ID);
        reasons.add(member.rebalanceReason(leaving.kind(), leaving.action()));
        return Errors.NONE;
    }

    /// Processes all timeouts that have elapsed at `nowMs`.
    void expire(long nowMs) {
        expirePending(nowMs);
        expireSessions(nowMs);
        expireSyncs(nowMs);
        switch (group.phase()) {
            case ClassicGroupPhase.InitialRebalanceDelay initialDelay
                    when initialDelay.deadlineMs() <= nowMs ->
                    onInitialDelayElapsed(initialDelay, nowMs);
            case ClassicGroupPhase.PreparingRebalance preparing
                    when preparing.deadlineMs() <= nowMs ->
                    group.completeJoin(nowMs);
            case ClassicGroupPhase.InitialRebalanceDelay initialDelay ->
                    group.wakeBy(initialDelay.deadlineMs());
            case ClassicGroupPhase.PreparingRebalance preparing ->
                    group.wakeBy(preparing.deadlineMs());
            case ClassicGroupPhase.Empty(),
                    ClassicGroupPhase.Stable(),
                    ClassicGroupPhase.Dead() -> {}
            case ClassicGroupPhase.CompletingRebalance _ -> {}
        }
    }

    private void onInitialDelayElapsed(
            ClassicGroupPhase.InitialRebalanceDelay initialDelay, long nowMs) {
        if (initialDelay.shouldExtend()) {
            var extended = initialDelay.extended(nowMs, group.settings().initialRebalanceDelayMs());
            group.phase(extended);
            group.wakeBy(extended.deadlineMs());
        } else {
            group.completeJoin(nowMs);
        }
    }

    private void expirePending(long nowMs) {
        if (members.pending().values().removeIf(deadlineMs -> deadlineMs <= nowMs)) {
            group.maybeCompleteJoin(nowMs);
        }
        members.pending().values().forEach(group::wakeBy);
    }

    private void expireSessions(long nowMs) {
        var reasons = new ArrayList<RebalanceReason>();
        for (var member : members.snapshot()) {
            if (member.deadlineMs() > nowMs) {
                group.wakeBy(member.deadlineMs());
            } else if (member.hasDeferredRequest()) {
                group.renewSession(member, nowMs);
            } else {
                group.remove(member, Errors.UNKNOWN_MEMBER_ID);
                reasons.add(
                        member.rebalanceReason(
                                Kind.SILENT,
                                "timed out: no heartbeat for %s ms"
                                        .formatted(member.sessionTimeoutMs())));
            }
        }
        afterRemovals(reasons, nowMs);
    }

    /// Removes members that joined the generation but sent no SyncGroup request in time, because
    /// their partitions would not be consumed.
    private void expireSyncs(long nowMs) {
        if (group.syncDeadlineMs() > nowMs) {
            group.wakeBy(group.syncDeadlineMs());
            return;
        }
        group.syncDeadlineMs(ClassicGroupState.NEVER);
        var reasons = new ArrayList<RebalanceReason>();
        for (var member : members.snapshot()) {
            if (member.syncPending()) {
                group.remove(member, Errors.UNKNOWN_MEMBER_ID);
                reasons.add(
                        member.rebalanceReason(
                                Kind.OTHER, "did not send SyncGroup within the rebalance timeout"));
            }
        }
        afterRemovals(reasons, nowMs);
    }

    private void afterRemovals(List<RebalanceReason> reasons, long nowMs) {
        if (reasons.isEmpty()) {
            group.maybeCompleteJoin(nowMs);
        } else {
            group.startOrContinueRebalance(reasons, nowMs);
        }
    }
}
