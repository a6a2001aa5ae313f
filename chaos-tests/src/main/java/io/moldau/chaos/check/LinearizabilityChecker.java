package io.moldau.chaos.check;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Searches for a sequential order of the operations on one topic in which each operation takes
/// effect between its invocation and its completion and gets its recorded response.
///
/// The search is exponential in the number of concurrent operations, so topics should be
/// short-lived.
///
/// See Wing and Gong, "Testing and verifying concurrent objects" (1993). Visited states are
/// memoized as in Lowe, "Testing for linearizability" (2017).
final class LinearizabilityChecker {
    private static final int STATES_MAX = 1_000_000;

    private final List<TopicOperation> operations;
    private final Set<SearchState> visited = new HashSet<>();
    private final BitSet linearized = new BitSet();

    LinearizabilityChecker(List<TopicOperation> operations) {
        this.operations =
                operations.stream()
                        .sorted(Comparator.comparingLong(TopicOperation::startNanos))
                        .toList();
    }

    enum Result {
        POSSIBLE,
        IMPOSSIBLE,
        /// The search reached its limit because too many operations were concurrent.
        UNDECIDED
    }

    /// A search state: the operations linearized so far, and the resulting partition count.
    private record SearchState(BitSet linearized, int partitions) {}

    /// Determines whether such an order exists. The topic does not exist initially.
    Result check() {
        if (search(0)) {
            return Result.POSSIBLE;
        }
        return visited.size() < STATES_MAX ? Result.IMPOSSIBLE : Result.UNDECIDED;
    }

    private boolean search(int partitions) {
        if (isComplete()) {
            return true;
        }
        if (visited.size() >= STATES_MAX
                || !visited.add(new SearchState((BitSet) linearized.clone(), partitions))) {
            return false;
        }
        long firstEndNanos = earliestRemainingEndNanos();
        for (int i = linearized.nextClearBit(0);
                i < operations.size();
                i = linearized.nextClearBit(i + 1)) {
            var operation = operations.get(i);
            if (operation.startNanos() > firstEndNanos) {
                break; // Another remaining operation must come first.
            }
            int after = operation.applyTo(partitions);
            if (after != TopicOperation.IMPOSSIBLE) {
                linearized.set(i);
                if (search(after)) {
                    return true;
                }
                linearized.clear(i);
            }
        }
        return false;
    }

    private boolean isComplete() {
        for (int i = linearized.nextClearBit(0);
                i < operations.size();
                i = linearized.nextClearBit(i + 1)) {
            if (!operations.get(i).isOptional()) {
                return false;
            }
        }
        return true;
    }

    private long earliestRemainingEndNanos() {
        long first = Long.MAX_VALUE;
        for (int i = linearized.nextClearBit(0);
                i < operations.size();
                i = linearized.nextClearBit(i + 1)) {
            first = Math.min(first, operations.get(i).endNanos());
        }
        return first;
    }
}
