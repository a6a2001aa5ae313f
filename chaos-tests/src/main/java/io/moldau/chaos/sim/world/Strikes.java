package io.moldau.chaos.sim.world;

import java.util.EnumMap;
import java.util.Map;

/// Counts how many times each fault was injected.
public final class Strikes {
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);

    public void count(Fault fault) {
        counts.merge(fault, 1L, Long::sum);
    }

    public Map<Fault, Long> counts() {
        return counts;
    }
}
