package io.moldau.broker.admin.lag;

import io.moldau.broker.admin.model.GroupModel.Rebalance;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The rebalances of a group, as a cause of its lag.
///
/// @param all oldest first, without the entries for a change of the coordinator
/// @param isRunning whether all members are waiting for a rebalance now
@NullMarked
record RecentRebalances(List<Rebalance> all, boolean isRunning, long nowMs) {
    static final long PERIOD_MS = 300_000;

    /// Three times the default of `max.poll.interval.ms`.
    static final long POLL_PERIOD_MS = 900_000;

    private static final long QUIET_MS = 120_000;
    private static final long SECOND_ROUND_MS = 60_000;
    private static final int REPEATS_MIN = 3;
    private static final Set<String> JOINS = Set.of("joined", "restarted");
    private static final Set<String> LEAVES = Set.of("left", "timed_out", "stopped_polling");
    private static final Set<String> CHANGES = Set.of("rejoined", "subscription", "other");

    static RecentRebalances of(List<Rebalance> history, String state, long nowMs) {
        return new RecentRebalances(
                history.stream().filter(each -> !has(each, Set.of("coordinator"))).toList(),
                state.endsWith("Rebalance"),
                nowMs);
    }

    private static boolean has(Rebalance rebalance, Set<String> types) {
        return rebalance.causes().stream().anyMatch(cause -> types.contains(cause.type()));
    }

    List<Rebalance> within(long periodMs) {
        return all.stream().filter(each -> nowMs - each.atMs() <= periodMs).toList();
    }

    private long count(long periodMs, Set<String> types) {
        return within(periodMs).stream().filter(each -> has(each, types)).count();
    }

    long sinceLastMs() {
        return all.isEmpty() ? Long.MAX_VALUE : Math.max(0, nowMs - all.getLast().atMs());
    }

    boolean membersStopPolling() {
        return count(POLL_PERIOD_MS, Set.of("stopped_polling")) >= 2;
    }

    /// Omits the second round of a cooperative rebalance, which follows each join or leave.
    private long changes() {
        long changes = 0;
        long memberChangeMs = 0;
        for (var each : all) {
            if (has(each, JOINS) || has(each, LEAVES)) {
                memberChangeMs = each.atMs();
            } else if (has(each, CHANGES)
                    && nowMs - each.atMs() <= PERIOD_MS
                    && each.atMs() - memberChangeMs > SECOND_ROUND_MS) {
                changes++;
            }
        }
        return changes;
    }

    /// Members that only join, or only leave, are a change of the application's size.
    boolean areRepeating() {
        long returns = Math.min(count(PERIOD_MS, JOINS), count(PERIOD_MS, LEAVES));
        return membersStopPolling()
                || (returns + changes() >= REPEATS_MIN && sinceLastMs() <= QUIET_MS);
    }
}
