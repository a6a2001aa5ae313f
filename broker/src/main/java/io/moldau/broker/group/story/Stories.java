package io.moldau.broker.group.story;

import io.moldau.broker.group.story.Cause.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The latest rebalances of the groups that have rebalanced most recently.
public final class Stories {
    private static final int GROUPS_MAX = 1_000;
    private static final int EPISODES_MAX = 100;

    /// A client id that joins within this time after it left counts as restarted rather than added.
    private static final long RESTART_MS_MAX = 300_000;

    /// Ordered by the time of the last rebalance, oldest first.
    private final Map<String, Deque<Episode>> byGroup = new LinkedHashMap<>();

    public void add(String groupId, Episode episode) {
        var before = byGroup.remove(groupId);
        var story = before == null ? new ArrayDeque<Episode>() : before;
        byGroup.put(groupId, story);
        story.add(understood(episode, story));
        if (story.size() > EPISODES_MAX) {
            story.remove();
        }
        if (byGroup.size() > GROUPS_MAX) {
            byGroup.remove(byGroup.keySet().iterator().next());
        }
    }

    /// Returns the group's rebalances, oldest first.
    public List<Episode> of(String groupId) {
        return List.copyOf(byGroup.getOrDefault(groupId, new ArrayDeque<>()));
    }

    /// Matches each join with a recent leave, to detect restarts and poll timeouts.
    private static Episode understood(Episode episode, Deque<Episode> story) {
        var goodbyes = new ArrayList<Cause>();
        for (var past : story) {
            if (episode.atMs() - past.atMs() <= RESTART_MS_MAX) {
                past.causes().forEach(cause -> follow(goodbyes, cause));
            }
        }
        var causes = new ArrayList<Cause>();
        for (var told : episode.causes()) {
            var cause = told.kind() == Kind.JOINED ? understood(told, goodbyes) : told;
            causes.add(cause);
            follow(goodbyes, cause);
        }
        return new Episode(
                episode.atMs(),
                episode.epoch(),
                episode.memberCount(),
                episode.stoodStillMs(),
                episode.moved(),
                List.copyOf(causes),
                episode.moreCauses());
    }

    /// Tracks the unmatched leaves. Each leave matches at most one join.
    private static void follow(List<Cause> goodbyes, Cause cause) {
        switch (cause.kind()) {
            case LEFT -> goodbyes.add(cause);
            case RESTARTED -> take(goodbyes, left -> left.clientId().equals(cause.clientId()));
            case STOPPED_POLLING ->
                    take(goodbyes, left -> left.memberId().equals(cause.memberId()));
            case JOINED, CAME_BACK, SILENT, SUBSCRIPTION, TOPICS, COORDINATOR, PROTOCOL -> {}
            case CALLED_BACK, OTHER -> {}
        }
    }

    /// With the consumer protocol a process keeps its member id for its lifetime. A member that
    /// leaves and rejoins with the same id has probably exceeded `max.poll.interval.ms`, which the
    /// protocol does not report in any other way.
    private static Cause understood(Cause joined, List<Cause> goodbyes) {
        if (goodbyes.stream().anyMatch(left -> left.memberId().equals(joined.memberId()))) {
            return joined.as(
                    Kind.STOPPED_POLLING,
                    " again after leaving: it had stopped polling or had unsubscribed");
        }
        return goodbyes.stream().anyMatch(left -> left.clientId().equals(joined.clientId()))
                ? joined.as(
                        Kind.RESTARTED, " after a member with the same client id left: probably a restart")
                : joined;
    }

    private static void take(List<Cause> goodbyes, Predicate<Cause> fits) {
        goodbyes.stream().filter(fits).findFirst().ifPresent(goodbyes::remove);
    }
}
