package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.Violation.unless;

import io.moldau.chaos.sim.cluster.SimTransactions.Found;
import java.util.HashMap;
import java.util.Map;

/// Checks the offsets that one producer commits in its transactions. They must become visible
/// atomically if the transaction commits, and never if it aborts.
final class MovedOffsets {
    private static final long NONE = -1;

    private final String group;
    private final TransactionJudge judge;
    private final Map<Long, Integer> transactions = new HashMap<>();
    private long last = NONE;
    private long committed = NONE;

    MovedOffsets(String group, TransactionJudge judge) {
        this.group = group;
        this.judge = judge;
    }

    String group() {
        return group;
    }

    /// Returns a new, higher offset for the transaction to commit in all partitions.
    long next(int transaction) {
        last++;
        transactions.put(last, transaction);
        return last;
    }

    /// Returns the lowest offset that a fetch may return from now on.
    long committed() {
        return committed;
    }

    void onCommitted(int transaction) {
        if (transactions.getOrDefault(last, -1) == transaction) {
            committed = last;
        }
    }

    /// @param least the committed offset at the time the request was sent
    void onFound(Found found, long least) {
        long offset = found.offsets().getFirst();
        unless(
                found.offsets().stream().allMatch(other -> other == offset),
                "group %s: offsets were committed atomically, but the fetch returned %s",
                group,
                found.offsets());
        unless(offset >= least, "group %s: the fetch returned offset %s, but %s was already committed", group, offset, least);
        unless(
                offset == NONE || judge.mayBeCommitted(transactions.get(offset)),
                "group %s: the fetch returned offset %s of a transaction that was never committed",
                group,
                offset);
    }

    /// Checks offsets that were fetched while an open transaction has pending offsets for the
    /// group.
    void onFoundBeforeTheEnd(Found found) {
        unless(
                found.unstable(),
                "group %s: offsets are reported as stable, but an open transaction has pending offsets",
                group);
    }
}
