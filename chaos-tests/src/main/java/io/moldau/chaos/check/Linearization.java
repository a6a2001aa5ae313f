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
final class Linearization {
    private static final int TRIES_MAX = 1_000_000;

    private final List<TopicOperation> operations;
    private final Set<Point> tried = new HashSet<>();
    private final BitSet done = new BitSet();

    Linearization(List<TopicOperation> operations) {
        this.operations =
                operations.stream()
                        .sorted(Comparator.comparingLong(TopicOperation::beganNanos))
                        .toList();
    }

    enum Verdict {
        POSSIBLE,
        IMPOSSIBLE,
        /// The search reached its limit because too many operations were concurrent.
        UNDECIDED
    }

    /// A search state: the operations linearized so far, and the resulting partition count.
    private record Point(BitSet done, int partitions) {}

    /// Determines whether such an order exists. The topic does not exist initially.
    Verdict find() {
        if (search(0)) {
            return Verdict.POSSIBLE;
        }
        return tried.size() < TRIES_MAX ? Verdict.IMPOSSIBLE : Verdict.UNDECIDED;
    }

    private boolean search(int partitions) {
        if (isEverythingDone()) {
            return true;
        }
        if (tried.size() >= TRIES_MAX || !tried.add(new Point((BitSet) done.clone(), partitions))) {
            return false;
        }
        long firstEndNanos = firstEndOfRest();
        for (int i = done.nextClearBit(0); i < operations.size(); i = done.nextClearBit(i + 1)) {
            var operation = operations.get(i);
            if (operation.beganNanos() > firstEndNanos) {
                break; // Another remaining operation must come first.
            }
            int after = operation.after(partitions);
            if (after != TopicOperation.IMPOSSIBLE) {
                done.set(i);
                if (search(after)) {
                    return true;
                }
                done.clear(i);
            }
        }
        return false;
    }

    private boolean isEverythingDone() {
        for (int i = done.nextClearBit(0); i < operations.size(); i = done.nextClearBit(i + 1)) {
            if (!operations.get(i).mayBeLeftOut()) {
                return false;
            }
        }
        return true;
    }

    private long firstEndOfRest() {
        long first = Long.MAX_VALUE;
        for (int i = done.nextClearBit(0); i < operations.size(); i = done.nextClearBit(i + 1)) {
            first = Math.min(first, operations.get(i).endNanos());
        }
        return first;
    }
}
