package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimTransactionApis.FetchedOffsets;
import java.util.HashMap;
import java.util.Map;

/// Checks the offsets that one producer commits in its transactions. They must become visible
/// atomically if the transaction commits, and never if it aborts.
final class TransactionalOffsetChecker {
    private static final long NONE = -1;

    private final String group;
    private final TransactionAtomicityChecker atomicityChecker;
    private final Map<Long, Integer> transactionByOffset = new HashMap<>();
    private long lastOffset = NONE;
    private long committed = NONE;

    TransactionalOffsetChecker(String group, TransactionAtomicityChecker atomicityChecker) {
        this.group = group;
        this.atomicityChecker = atomicityChecker;
    }

    String group() {
        return group;
    }

    /// Returns a new, higher offset for the transaction to commit in all partitions.
    long nextOffset(int transaction) {
        lastOffset++;
        transactionByOffset.put(lastOffset, transaction);
        return lastOffset;
    }

    /// Returns the lowest offset that a fetch may return from now on.
    long committed() {
        return committed;
    }

    void onCommitted(int transaction) {
        if (transactionByOffset.getOrDefault(lastOffset, -1) == transaction) {
            committed = lastOffset;
        }
    }

    /// @param minOffset the committed offset at the time the request was sent
    void onOffsetsFetched(FetchedOffsets fetched, long minOffset) {
        long offset = fetched.offsets().getFirst();
        require(
                fetched.offsets().stream().allMatch(other -> other == offset),
                "group %s: offsets were committed atomically, but the fetch returned %s",
                group,
                fetched.offsets());
        require(
                offset >= minOffset,
                "group %s: the fetch returned offset %s, but %s was already committed",
                group,
                offset,
                minOffset);
        require(
                offset == NONE || atomicityChecker.mayBeCommitted(transactionByOffset.get(offset)),
                "group %s: the fetch returned offset %s of a transaction that was never committed",
                group,
                offset);
    }

    /// Checks offsets that were fetched while an open transaction has pending offsets for the
    /// group.
    void onOffsetsFetchedWhileOpen(FetchedOffsets fetched) {
        require(
                fetched.unstable(),
                "group %s: offsets are reported as stable, but an open transaction has pending"
                        + " offsets",
                group);
    }
}
