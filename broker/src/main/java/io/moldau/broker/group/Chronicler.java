package io.moldau.broker.group;

import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.group.story.Moves;
import io.moldau.broker.group.story.Stories;
import io.moldau.metadata.GroupImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the rebalances of one coordinator shard's groups and adds them to the rebalance history.
final class Chronicler {
    private static final Logger LOGGER = LoggerFactory.getLogger(Chronicler.class);

    private final Stories stories = new Stories();

    /// Generations, by group id, that have completed the join phase and await their assignment.
    private final Map<String, Forming> forming = new HashMap<>();

    private record Forming(GroupEffect.Rebalanced rebalanced, long atMs) {}

    List<Episode> storyOf(String groupId) {
        return stories.of(groupId);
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
                .addKeyValue("why", why(rebalanced.causes(), rebalanced.moreCauses()))
                .log(rebalanced.memberCount() == 0 ? "group is empty" : "group rebalanced");
        if (rebalanced.memberCount() == 0) {
            stories.add(groupId, episode(rebalanced, nowMs, 0, Moves.NONE));
        } else {
            forming.put(groupId, new Forming(rebalanced, nowMs));
        }
    }

    /// Records that the leader of a classic group has sent the assignment.
    void assigned(@Nullable GroupImage before, GroupImage after, long nowMs) {
        var formed = forming.remove(after.groupId());
        if (formed != null) {
            long stoodStillMs = formed.rebalanced().tookMs() + nowMs - formed.atMs();
            var moves = before == null ? Moves.NONE : Assignments.moves(before, after);
            stories.add(after.groupId(), episode(formed.rebalanced(), nowMs, stoodStillMs, moves));
        }
    }

    private static Episode episode(
            GroupEffect.Rebalanced rebalanced, long nowMs, long stoodStillMs, Moves moves) {
        return new Episode(
                nowMs,
                rebalanced.generation(),
                rebalanced.memberCount(),
                stoodStillMs,
                moves,
                rebalanced.causes(),
                rebalanced.moreCauses());
    }

    /// Records the rebalances of a consumer group.
    void tell(String groupId, List<Episode> episodes) {
        for (var episode : episodes) {
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("epoch", episode.epoch())
                    .addKeyValue("members", episode.memberCount())
                    .addKeyValue("partitionsMoved", episode.moved().count())
                    .addKeyValue("why", why(episode.causes(), episode.moreCauses()))
                    .log(episode.memberCount() == 0 ? "group is empty" : "group reassigned");
            stories.add(groupId, episode);
        }
    }

    /// Records that this node has loaded a group with members, after a coordinator failover or its
    /// own restart.
    void tookOver(String groupId, int epoch, int memberCount, long nowMs) {
        var cause =
                Cause.of(Kind.COORDINATOR, "this node became the coordinator and restored the group's members");
        stories.add(
                groupId, new Episode(nowMs, epoch, memberCount, 0, Moves.NONE, List.of(cause), 0));
    }

    private static String why(List<Cause> causes, int more) {
        var why = causes.stream().map(Cause::text).collect(Collectors.joining("; "));
        return more == 0 ? why : "%s; and %s more".formatted(why, more);
    }
}
