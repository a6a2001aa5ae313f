package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import org.jspecify.annotations.Nullable;

/// Changes a member's assigned tasks toward its planned tasks.
///
/// A task becomes active only after its previous owner has revoked it. A member receives a task in
/// any role only after the other members of its process have revoked it, because they share a state
/// directory. A task that only changes its role on a member does so in one response, so that the
/// member keeps its state stores open, including those in memory.
record TaskReconciler(StreamsMembers members, UnsavedChanges unsaved) {
    /// @param owned the tasks that the member runs, if the heartbeat reports them
    /// @param acknowledgedEpoch the last member epoch that the member is known to have received
    /// @param assignmentEpoch the epoch of the planned tasks
    void reconcile(
            StreamsMember member,
            @Nullable MemberTasks owned,
            int acknowledgedEpoch,
            int assignmentEpoch) {
        // A pending revocation completes before the member follows a newer plan.
        if (member.isReconciled(assignmentEpoch)
                || !hasRevoked(owned, member.revoking, member.assigned)) {
            return;
        }
        var kept = new TasksBuilder();
        var lost = new TasksBuilder();
        for (var task : member.assigned.all()) {
            if (member.planned.active().contains(task)) {
                kept.putAsIn(member.assigned, task); // A replica stays until it can become active.
                continue;
            }
            if (member.planned.hasReplica(task)) {
                kept.putAsIn(member.planned, task);
            }
            if (member.assigned.active().contains(task) || !member.planned.hasReplica(task)) {
                lost.putAsIn(member.assigned, task);
            }
        }
        var remaining = kept.build();
        var revoking = lost.build();
        if (!hasRevoked(owned, revoking, remaining)) {
            member.revocationDeadlineMs = StreamsMember.NEVER; // The timeout starts again.
            members.setTasks(member, remaining, revoking, member.epoch);
            return;
        }
        // As in Kafka, a task that the member has just revoked returns in a later heartbeat.
        var revoked = member.revoking;
        for (var task : member.planned.all()) {
            if (!revoked.contains(task) && isAvailable(task, member)) {
                kept.putAsIn(member.planned, task);
            }
        }
        members.setTasks(member, kept.build(), MemberTasks.NONE, assignmentEpoch);
        if (member.epoch != assignmentEpoch) {
            member.previousEpoch = acknowledgedEpoch;
            member.epoch = assignmentEpoch;
            unsaved.mark(member.id);
        }
    }

    /// @param remaining contains the revoked active tasks that the member keeps as replicas
    private static boolean hasRevoked(
            @Nullable MemberTasks owned, MemberTasks revoking, MemberTasks remaining) {
        return revoking.isEmpty()
                || (owned != null
                        && revoking.all().stream()
                                .noneMatch(task ->
                                        remaining.contains(task)
                                                ? owned.active().contains(task)
                                                : owned.contains(task)));
    }

    private boolean isAvailable(TaskId task, StreamsMember member) {
        boolean becomesActive = member.planned.active().contains(task);
        return members.holders(task).stream()
                .filter(holder -> !holder.equals(member))
                .noneMatch(holder ->
                        holder.sharesProcessWith(member)
                                || (becomesActive && holder.holdsActive(task)));
    }
}
