package io.moldau.chaos.sim.network;

/// A node's process as other components see it. It may be paused, isolated, down or restarted.
public interface SimProcess {
    int id();

    /// Returns the incarnation number, which increases with each start of the process.
    long incarnation();

    boolean isAlive();

    boolean isRunning(long expectedIncarnation);

    /// Returns whether the node is isolated from the metadata quorum.
    boolean isIsolated();

    long pausedForMs();

    /// Returns whether the whole machine is down, so that no kernel resets its connections.
    boolean isMachineDown();

    /// Returns how long the shards will not run, because the process is paused or they wait for the
    /// data disk.
    long shardsBlockedForMs();

    /// Runs the action as soon as the shards run, which also serve the client and replication
    /// connections. The action is dropped if the given incarnation has exited by then.
    void deliver(long expectedIncarnation, Runnable action);

    /// Like [#deliver], for the threads of the quorum and the controller, which only a pause stops.
    void deliverOffShard(long expectedIncarnation, Runnable action);

    /// Returns the time on the node's local clock.
    long nowMs();

    /// Converts a duration on the node's local clock to simulation time.
    long toSimulationMs(long ms);
}
