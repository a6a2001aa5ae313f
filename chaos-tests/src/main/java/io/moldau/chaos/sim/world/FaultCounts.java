package io.moldau.chaos.sim.world;

import java.util.EnumMap;
import java.util.Map;

/// Counts how many times each fault was injected.
public final class FaultCounts {
    private final Map<SimFault, Long> counts = new EnumMap<>(SimFault.class);

    public void increment(SimFault fault) {
        counts.merge(fault, 1L, Long::sum);
    }

    public Map<SimFault, Long> counts() {
        return counts;
    }
}
