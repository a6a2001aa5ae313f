package io.moldau.broker.group.streams;

import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.PendingRebalanceReasons;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Maintains the target and planned tasks of a group's members, and the epochs that version them.
final class TaskAssignment {
    private static final long NEVER_ASSIGNED = Long.MIN_VALUE / 2;

    private final StreamsMembers members;
    private final UnsavedChanges unsaved;
    private final PendingRebalanceReasons reasons = new PendingRebalanceReasons();
    private int groupEpoch;
    private int assignmentEpoch;
    private boolean isBumpedInRequest;
    private long assignedAtMs = NEVER_ASSIGNED;

    /// The end of the initial delay, or [StreamsMember#NEVER] if there is none.
    private long delayEndMs = StreamsMember.NEVER;

    /// The target owner of each task that waits for a warm-up.
    private final Map<TaskId, StreamsMember> pendingMoves = new HashMap<>();

    TaskAssignment(StreamsMembers members, UnsavedChanges unsaved, StreamsGroupHeader header) {
        this.members = members;
        this.unsaved = unsaved;
        this.groupEpoch = header.epoch();
        this.assignmentEpoch = header.assignmentEpoch();
        findPendingMoves();
    }

    int groupEpoch() {
        return groupEpoch;
    }

    int assignmentEpoch() {
        return assignmentEpoch;
    }

    boolean isOutdated() {
        return assignmentEpoch < groupEpoch;
    }

    int pendingMoveCount() {
        return pendingMoves.size();
    }

    long delayEndMs() {
        return delayEndMs;
    }

    List<RebalanceEvent> takeEvents() {
        return reasons.takeEvents();
    }

    /// Requests a new target. The changes of one request increment the group epoch once.
    void invalidate(RebalanceReason reason) {
        reasons.add(reason);
        if (!isBumpedInRequest) {
            isBumpedInRequest = true;
            groupEpoch++;
            unsaved.mark(UnsavedChanges.GROUP);
        }
    }

    void endRequest() {
        isBumpedInRequest = false;
    }

    void onFirstMember(int initialDelayMs, long nowMs) {
        delayEndMs = initialDelayMs > 0 ? nowMs + initialDelayMs : StreamsMember.NEVER;
    }

    /// Completes the rebalance in which the last member was removed.
    void onEmpty(long nowMs) {
        assignmentEpoch = groupEpoch;
        assignedAtMs = NEVER_ASSIGNED;
        delayEndMs = StreamsMember.NEVER;
        pendingMoves.clear();
        reasons.completeRebalance(nowMs, groupEpoch, 0, MovedPartitions.NONE);
    }

    /// Computes a new target if one is needed and no delay applies.
    void assignIfDue(ResolvedTopology topology, StreamsGroupSettings settings, long nowMs) {
        if (delayEndMs <= nowMs) {
            delayEndMs = StreamsMember.NEVER;
        }
        if (!isOutdated()
                || delayEndMs != StreamsMember.NEVER
                || nowMs < assignedAtMs + settings.assignmentIntervalMs()) {
            return;
        }
        var targets = new HashMap<StreamsMember, TasksBuilder>();
        members.all().forEach(member -> targets.put(member, new TasksBuilder()));
        var active = ActiveTaskAssignor.assign(members.all(), topology);
        active.forEach((task, member) -> targets.get(member).active.add(task));
        StandbyTaskAssignor.assign(members.all(), active, topology, settings.replicas())
                .forEach((task, standbys) ->
                        standbys.forEach(member -> targets.get(member).standby.add(task)));
        for (var member : members.all()) {
            var target = targets.get(member).build();
            if (!target.equals(member.target)) {
                member.target = target;
                unsaved.mark(member.id);
            }
        }
        assignedAtMs = nowMs;
        adopt(WarmupPlanner.plan(members, topology, settings.replicas()), nowMs);
    }

    /// Takes the next step toward the target if the member's report completes a warm-up.
    void onProgress(
            StreamsMember member,
            ResolvedTopology topology,
            StreamsGroupSettings.Replicas settings,
            long nowMs) {
        if (isOutdated()
                || member.assigned.replicas().stream()
                        .noneMatch(task -> completesMove(member, task, settings))) {
            return;
        }
        groupEpoch++;
        adopt(WarmupPlanner.plan(members, topology, settings), nowMs);
    }

    private boolean completesMove(
            StreamsMember member, TaskId task, StreamsGroupSettings.Replicas settings) {
        var destination = pendingMoves.get(task);
        return destination != null
                && destination.sharesProcessWith(member)
                && member.hasCaughtUp(task, settings.acceptableLag());
    }

    private void adopt(Map<StreamsMember, MemberTasks> plan, long nowMs) {
        var moved = new ArrayList<String>();
        plan.forEach((member, tasks) -> {
            for (var task : tasks.active()) {
                if (!member.planned.active().contains(task)) {
                    moved.add(task.toString());
                    recordTakeover(member, task);
                }
            }
        });
        plan.forEach((member, tasks) -> {
            tasks.warmup().stream()
                    .filter(task -> !member.planned.warmup().contains(task))
                    .forEach(task ->
                            reasons.add(
                                    member.reason(Kind.WARM_UP, "starts to warm up task " + task)));
            if (!tasks.equals(member.planned)) {
                member.planned = tasks;
                unsaved.mark(member.id);
            }
        });
        assignmentEpoch = groupEpoch;
        unsaved.mark(UnsavedChanges.GROUP);
        findPendingMoves();
        reasons.completeRebalance(nowMs, groupEpoch, members.size(), MovedPartitions.of(moved));
    }

    private void recordTakeover(StreamsMember member, TaskId task) {
        if (member.equals(pendingMoves.get(task)) || member.planned.hasReplica(task)) {
            var lag = member.progress.lag(task);
            var role = member.planned.warmup().contains(task) ? "warm-up" : "standby";
            reasons.add(
                    member.reason(
                            Kind.WARM_UP,
                            lag.isPresent()
                                    ? "takes over task %s from its %s task, with a lag of %s"
                                            .formatted(task, role, lag.getAsLong())
                                    : "takes over task " + task));
        }
    }

    /// Must also be called after a static member was replaced.
    void findPendingMoves() {
        pendingMoves.clear();
        for (var member : members.all()) {
            member.target.active().stream()
                    .filter(task -> !member.planned.active().contains(task))
                    .forEach(task -> pendingMoves.put(task, member));
        }
    }
}
