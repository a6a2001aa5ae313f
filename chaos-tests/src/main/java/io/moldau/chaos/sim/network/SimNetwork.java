package io.moldau.chaos.sim.network;

import io.moldau.chaos.sim.world.FaultCounts;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.Arrays;

/// Simulates message delays and network partitions.
public final class SimNetwork {
    private final Scenario scenario;
    private final FaultCounts faultCounts;
    private final SimRandom random;
    private final boolean slow;
    private final boolean[][] cuts;
    private boolean healed;

    public SimNetwork(Scenario scenario, FaultCounts faultCounts) {
        this.scenario = scenario;
        this.faultCounts = faultCounts;
        random = new SimRandom(scenario.seed(), 2);
        slow = scenario.has(SimFault.DELAY);
        cuts = new boolean[scenario.nodes() + 1][scenario.nodes() + 1];
    }

    public long delayMs() {
        if (!healed && slow && random.chance(0.05)) {
            faultCounts.increment(SimFault.DELAY);
            return random.between(5, 400);
        }
        return random.below(4);
    }

    /// Returns the time after which a node detects an unresponsive peer.
    long failureDetectionMs() {
        return random.between(100, 1_500);
    }

    /// Draws whether to inject the fault into a client message, and counts it if so.
    public boolean shouldInject(SimFault fault, double probability) {
        boolean injected = !healed && scenario.has(fault) && random.chance(probability);
        if (injected) {
            faultCounts.increment(fault);
        }
        return injected;
    }

    public boolean isCut(SimProcess source, SimProcess target) {
        return cuts[source.id()][target.id()];
    }

    public void cut(int source, int target) {
        cuts[source][target] = true;
    }

    public void restore(int source, int target) {
        cuts[source][target] = false;
    }

    public void heal() {
        healed = true;
        for (var row : cuts) {
            Arrays.fill(row, false);
        }
    }
}
