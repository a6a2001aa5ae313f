package io.moldau.broker.group.classic;

import io.moldau.broker.group.common.RebalanceRecorder;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.metadata.GroupImage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the rebalances of one classic group, and adds each to the history once it has an
/// assignment.
final class ClassicRebalanceRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClassicRebalanceRecorder.class);

    private final RebalanceRecorder recorder;

    /// The generation that has completed the join phase and awaits its assignment.
    private @Nullable JoinedGeneration awaitingAssignment;

    private record JoinedGeneration(GroupEffect.Rebalanced rebalanced, long atMs) {}

    ClassicRebalanceRecorder(RebalanceRecorder recorder) {
        this.recorder = recorder;
    }

    /// Records that a classic group has completed its join phase.
    void onJoinCompleted(String groupId, GroupEffect.Rebalanced rebalanced, long nowMs) {
        LOGGER.atInfo()
                .addKeyValue("group", groupId)
                .addKeyValue("generation", rebalanced.generation())
                .addKeyValue("members", rebalanced.memberCount())
                .addKeyValue("protocol", rebalanced.protocolName())
                .addKeyValue("leader", rebalanced.leaderId())
                .addKeyValue("tookMs", rebalanced.tookMs())
                .addKeyValue(
                        "reason",
                        RebalanceRecorder.describeReasons(
                                rebalanced.reasons(), rebalanced.omittedReasons()))
                .log(rebalanced.memberCount() == 0 ? "group is empty" : "group rebalanced");
        var superseded = awaitingAssignment;
        var combined = superseded == null ? rebalanced : combine(superseded, rebalanced, nowMs);
        if (rebalanced.memberCount() == 0) {
            awaitingAssignment = null;
            recorder.add(groupId, toEvent(combined, nowMs, 0, MovedPartitions.NONE));
        } else {
            awaitingAssignment = new JoinedGeneration(combined, nowMs);
        }
    }

    /// A generation that received no assignment has no event of its own. Its reasons and its
    /// duration become part of the next generation's.
    private static GroupEffect.Rebalanced combine(
            JoinedGeneration superseded, GroupEffect.Rebalanced next, long nowMs) {
        var earlier = superseded.rebalanced();
        var reasons = Stream.concat(earlier.reasons().stream(), next.reasons().stream()).toList();
        int kept = Math.min(reasons.size(), ClassicGroupState.REASONS_MAX);
        return new GroupEffect.Rebalanced(
                next.generation(),
                next.memberCount(),
                next.protocolName(),
                next.leaderId(),
                earlier.tookMs() + nowMs - superseded.atMs(),
                List.copyOf(reasons.subList(0, kept)),
                earlier.omittedReasons() + next.omittedReasons() + reasons.size() - kept);
    }

    /// Records that the leader of a classic group has sent the assignment.
    void onAssigned(@Nullable GroupImage before, GroupImage after, long nowMs) {
        var generation = awaitingAssignment;
        awaitingAssignment = null;
        if (generation != null) {
            long pausedMs = generation.rebalanced().tookMs() + nowMs - generation.atMs();
            var moved =
                    before == null
                            ? MovedPartitions.NONE
                            : ClassicAssignments.movedPartitions(before, after);
            recorder.add(after.groupId(), toEvent(generation.rebalanced(), nowMs, pausedMs, moved));
        }
    }

    private static RebalanceEvent toEvent(
            GroupEffect.Rebalanced rebalanced, long nowMs, long pausedMs, MovedPartitions moved) {
        return new RebalanceEvent(
                nowMs,
                rebalanced.generation(),
                rebalanced.memberCount(),
                pausedMs,
                moved,
                rebalanced.reasons(),
                rebalanced.omittedReasons());
    }
}
