package io.moldau.metadata.placement;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/// Selects the leader of a partition.
public final class LeaderChoice {
    private LeaderChoice() {}

    /// Returns the first replica, in order of preference, that is alive and in the ISR. Only ISR
    /// members are known to have all acknowledged records.
    public static OptionalInt leader(
            List<Integer> replicas, List<Integer> isr, IntPredicate alive) {
        for (int replica : replicas) {
            if (isr.contains(replica) && alive.test(replica)) {
                return OptionalInt.of(replica);
            }
        }
        return OptionalInt.empty();
    }
}
