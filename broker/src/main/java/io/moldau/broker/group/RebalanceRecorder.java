package io.moldau.broker.group;

import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceHistory;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.GroupImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the rebalances of one coordinator shard's groups and adds them to the rebalance history.
final class RebalanceRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger(RebalanceRecorder.class);

    private final RebalanceHistory history = new RebalanceHistory();

    /// Generations, by group id, that have completed the join phase and await their assignment.
    private final Map<String, JoinedGeneration> awaitingAssignment = new HashMap<>();

    private record JoinedGeneration(GroupEffect.Rebalanced rebalanced, long atMs) {}

    List<RebalanceEvent> rebalanceHistory(String groupId) {
        return history.of(groupId);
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
                        "why", describeReasons(rebalanced.reasons(), rebalanced.omittedReasons()))
                .log(rebalanced.memberCount() == 0 ? "group is empty" : "group rebalanced");
        if (rebalanced.memberCount() == 0) {
            history.add(groupId, toEvent(rebalanced, nowMs, 0, MovedPartitions.NONE));
        } else {
            awaitingAssignment.put(groupId, new JoinedGeneration(rebalanced, nowMs));
        }
    }

    /// Records that the leader of a classic group has sent the assignment.
    void onAssigned(@Nullable GroupImage before, GroupImage after, long nowMs) {
        var generation = awaitingAssignment.remove(after.groupId());
        if (generation != null) {
            long pausedMs = generation.rebalanced().tookMs() + nowMs - generation.atMs();
            var moved =
                    before == null
                            ? MovedPartitions.NONE
                            : ClassicAssignments.movedPartitions(before, after);
            history.add(after.groupId(), toEvent(generation.rebalanced(), nowMs, pausedMs, moved));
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

    /// Records the rebalances of a consumer group.
    void onConsumerGroupRebalances(String groupId, List<RebalanceEvent> events) {
        for (var event : events) {
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("epoch", event.epoch())
                    .addKeyValue("members", event.memberCount())
                    .addKeyValue("partitionsMoved", event.moved().count())
                    .addKeyValue("why", describeReasons(event.reasons(), event.omittedReasons()))
                    .log(event.memberCount() == 0 ? "group is empty" : "group reassigned");
            history.add(groupId, event);
        }
    }

    /// Records that this node has loaded a group with members, after a coordinator failover or its
    /// own restart.
    void onLoaded(String groupId, int epoch, int memberCount, long nowMs) {
        var reason =
                RebalanceReason.of(
                        Kind.COORDINATOR,
                        "this node became the coordinator and restored the group's members");
        history.add(
                groupId,
                new RebalanceEvent(
                        nowMs, epoch, memberCount, 0, MovedPartitions.NONE, List.of(reason), 0));
    }

    private static String describeReasons(List<RebalanceReason> reasons, int omitted) {
        var text = reasons.stream().map(RebalanceReason::text).collect(Collectors.joining("; "));
        return omitted == 0 ? text : "%s; and %s more".formatted(text, omitted);
    }
}
