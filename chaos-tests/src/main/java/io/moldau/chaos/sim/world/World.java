package io.moldau.chaos.sim.world;

/// The state that all components of one simulation share.
public record World(Mix mix, Rules rules, Timeline timeline, Strikes strikes) {
    public World(Mix mix, Rules rules, boolean tracing) {
        this(mix, rules, new Timeline(tracing), new Strikes());
    }
}
