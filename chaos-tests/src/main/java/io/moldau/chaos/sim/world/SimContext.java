package io.moldau.chaos.sim.world;

/// The state that all components of one simulation share.
public record SimContext(
        Scenario scenario,
        MutationHooks hooks,
        EventScheduler scheduler,
        FaultCounts faultCounts,
        BackupCounts backupCounts) {
    public SimContext(Scenario scenario, MutationHooks hooks, boolean tracing) {
        this(scenario, hooks, new EventScheduler(tracing), new FaultCounts(), new BackupCounts());
    }
}
