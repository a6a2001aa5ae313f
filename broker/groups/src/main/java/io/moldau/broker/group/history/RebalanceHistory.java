package io.moldau.broker.group.history;

import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.RebalanceLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The latest rebalances of the groups that have rebalanced most recently.
public final class RebalanceHistory {
    private static final int GROUPS_MAX = 1_000;
    private static final int EVENTS_MAX = RebalanceLog.ENTRIES_PER_GROUP_MAX;

    /// A client id that joins within this time after it left counts as restarted rather than added.
    private static final long RESTART_MS_MAX = 300_000;

    /// Ordered by the time of the last rebalance, oldest first.
    private final Map<String, Deque<RebalanceEvent>> byGroup = new LinkedHashMap<>();

    /// Returns the event with its reasons classified.
    public RebalanceEvent add(String groupId, RebalanceEvent event) {
        var before = byGroup.remove(groupId);
        var history = before == null ? new ArrayDeque<RebalanceEvent>() : before;
        byGroup.put(groupId, history);
        history.add(classify(event, history));
        if (history.size() > EVENTS_MAX) {
            history.remove();
        }
        if (byGroup.size() > GROUPS_MAX) {
            byGroup.remove(byGroup.keySet().iterator().next());
        }
        return history.getLast();
    }

    public void remove(String groupId) {
        byGroup.remove(groupId);
    }

    /// Returns the group's rebalances, oldest first.
    public List<RebalanceEvent> of(String groupId) {
        return List.copyOf(byGroup.getOrDefault(groupId, new ArrayDeque<>()));
    }

    /// Matches each join with a recent leave, to detect restarts and poll timeouts.
    private static RebalanceEvent classify(RebalanceEvent event, Deque<RebalanceEvent> history) {
        var unmatchedLeaves = new ArrayList<RebalanceReason>();
        for (var past : history) {
            if (event.atMs() - past.atMs() <= RESTART_MS_MAX) {
                past.reasons().forEach(reason -> trackLeaves(unmatchedLeaves, reason));
            }
        }
        var reasons = new ArrayList<RebalanceReason>();
        for (var reported : event.reasons()) {
            var reason =
                    reported.kind() == Kind.JOINED ? classify(reported, unmatchedLeaves) : reported;
            reasons.add(reason);
            trackLeaves(unmatchedLeaves, reason);
        }
        return new RebalanceEvent(
                event.atMs(),
                event.epoch(),
                event.memberCount(),
                event.pausedMs(),
                event.moved(),
                List.copyOf(reasons),
                event.omittedReasons());
    }

    /// Tracks the unmatched leaves. Each leave matches at most one join.
    private static void trackLeaves(List<RebalanceReason> unmatchedLeaves, RebalanceReason reason) {
        switch (reason.kind()) {
            case LEFT -> unmatchedLeaves.add(reason);
            case RESTARTED ->
                    removeFirstMatch(
                            unmatchedLeaves, leave -> leave.clientId().equals(reason.clientId()));
            case STOPPED_POLLING ->
                    removeFirstMatch(
                            unmatchedLeaves, leave -> leave.memberId().equals(reason.memberId()));
            case JOINED, CAME_BACK, SILENT, SUBSCRIPTION, TOPICS, COORDINATOR, PROTOCOL -> {}
            case CALLED_BACK, WARM_UP, OTHER -> {}
        }
    }

    /// With the consumer protocol a process keeps its member id for its lifetime. A member that
    /// leaves and rejoins with the same id has probably exceeded `max.poll.interval.ms`, which the
    /// protocol does not report in any other way.
    private static RebalanceReason classify(
            RebalanceReason joined, List<RebalanceReason> unmatchedLeaves) {
        if (unmatchedLeaves.stream()
                .anyMatch(leave -> leave.memberId().equals(joined.memberId()))) {
            return joined.reclassified(
                    Kind.STOPPED_POLLING,
                    " again after leaving: it had stopped polling or had unsubscribed");
        }
        return unmatchedLeaves.stream()
                        .anyMatch(leave -> leave.clientId().equals(joined.clientId()))
                ? joined.reclassified(
                        Kind.RESTARTED,
                        " after a member with the same client id left: probably a restart")
                : joined;
    }

    private static void removeFirstMatch(
            List<RebalanceReason> unmatchedLeaves, Predicate<RebalanceReason> matches) {
        unmatchedLeaves.stream().filter(matches).findFirst().ifPresent(unmatchedLeaves::remove);
    }
}
