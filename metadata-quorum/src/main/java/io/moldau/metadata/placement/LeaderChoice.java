package io.moldau.metadata.placement;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/// Selects the leader of a partition.
public final class LeaderChoice {
    private LeaderChoice() {}

    /// Returns the least impaired replica that is alive and in the ISR, and of several such the
    /// first in order of preference. Only ISR members are known to have all acknowledged records.
    ///
    /// @param severity returns a higher number for a more impaired replica
    public static OptionalInt leader(
            List<Integer> replicas,
            List<Integer> isr,
            IntPredicate alive,
            IntUnaryOperator severity) {
        var best = OptionalInt.empty();
        int bestSeverity = Integer.MAX_VALUE;
        for (int replica : replicas) {
            if (isr.contains(replica) && alive.test(replica)) {
                int replicaSeverity = severity.applyAsInt(replica);
                if (replicaSeverity < bestSeverity) {
                    best = OptionalInt.of(replica);
                    bestSeverity = replicaSeverity;
                }
            }
        }
        return best;
    }
}
