package io.moldau.broker.group.consumer;

import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.PendingRebalanceReasons;
import io.moldau.broker.group.history.RebalanceReason;

/// The state of a consumer group, and the transitions that the requests of both protocols and the
/// timeouts have in common.
final class ConsumerGroupState {
    final ConsumerMembers members = new ConsumerMembers();
    final MemberTimeouts timeouts = new MemberTimeouts(members);
    final RegexSubscriptions regexes = new RegexSubscriptions(members);
    final PendingRebalanceReasons pendingReasons = new PendingRebalanceReasons();
    final TargetAssignment target;
    final AssignmentReconciler reconciler;

    /// The settings that were passed with the latest heartbeat.
    ConsumerGroupSettings settings = ConsumerGroupSettings.defaults();

    /// The time at which the group got its first member or lost its last one.
    long stateSinceMs;

    ConsumerGroupState(int epoch, long stateSinceMs) {
        this.target = new TargetAssignment(members, epoch);
        this.reconciler = new AssignmentReconciler(members, target, timeouts);
        this.stateSinceMs = stateSinceMs;
    }

    /// May increment the group epoch, so it must not be called for a rejected request.
    void refreshTopics(TopicsSnapshot topics) {
        if (!target.hasTopics()) {
            regexes.estimate(topics);
        }
        target.updateTopics(topics).ifPresent(this::bumpGroupEpoch);
    }

    /// Computes a new target assignment if it is outdated and the assignment interval has elapsed.
    void assign(long nowMs) {
        if (!target.isOutdated()) {
            return; // Selecting the assignor scans all members, which would dominate a heartbeat.
        }
        var assignor = Assignors.get(assignorName());
        target.assign(assignor, settings.assignmentIntervalMs(), nowMs)
                .ifPresent(movedPartitions ->
                        pendingReasons.completeRebalance(
                                nowMs, target.epoch(), members.size(), movedPartitions));
    }

    void remove(ConsumerMember member, RebalanceReason reason, long nowMs) {
        members.remove(member);
        target.onSubscriptionChanged();
        bumpGroupEpoch(reason);
        if (members.size() == 0) {
            target.onEmpty();
            stateSinceMs = nowMs;
            pendingReasons.completeRebalance(nowMs, target.groupEpoch(), 0, MovedPartitions.NONE);
        }
    }

    void bumpGroupEpoch(RebalanceReason reason) {
        target.bumpGroupEpoch();
        pendingReasons.add(reason);
    }

    String assignorName() {
        return settings.assignors().chosenBy(members.all());
    }
}
