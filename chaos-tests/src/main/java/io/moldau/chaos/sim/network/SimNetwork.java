package io.moldau.chaos.sim.network;

import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Strikes;
import java.util.Arrays;

/// Simulates message delays and network partitions.
public final class SimNetwork {
    private final Mix mix;
    private final Strikes strikes;
    private final Luck luck;
    private final boolean slow;
    private final boolean[][] cuts;
    private boolean healed;

    public SimNetwork(Mix mix, Strikes strikes) {
        this.mix = mix;
        this.strikes = strikes;
        luck = new Luck(mix.seed(), 2);
        slow = mix.has(Fault.DELAY);
        cuts = new boolean[mix.nodes() + 1][mix.nodes() + 1];
    }

    public long delayMs() {
        if (!healed && slow && luck.chance(0.05)) {
            strikes.count(Fault.DELAY);
            return luck.between(5, 400);
        }
        return luck.below(4);
    }

    /// Returns the time after which a node detects an unresponsive peer.
    long silenceMs() {
        return luck.between(100, 1_500);
    }

    /// Draws whether to inject the fault into a client message, and counts it if so.
    public boolean strikes(Fault fault, double probability) {
        boolean hit = !healed && mix.has(fault) && luck.chance(probability);
        if (hit) {
            strikes.count(fault);
        }
        return hit;
    }

    public boolean isCut(SimProcess source, SimProcess target) {
        return cuts[source.id()][target.id()];
    }

    public void cut(int source, int target) {
        cuts[source][target] = true;
    }

    public void mend(int source, int target) {
        cuts[source][target] = false;
    }

    public void heal() {
        healed = true;
        for (var row : cuts) {
            Arrays.fill(row, false);
        }
    }
}
