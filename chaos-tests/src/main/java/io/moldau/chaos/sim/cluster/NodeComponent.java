package io.moldau.chaos.sim.cluster;

/// A component that runs on a node in addition to the broker, and is notified of each incarnation's
/// lifecycle.
public interface NodeComponent {
    /// Called when the process has started, before it registers with the cluster.
    default void onStart() {}

    /// Called when the node has applied the registration of this incarnation.
    default void onRegistered() {}

    /// Called when the node has applied the metadata log up to `index`.
    default void onApplied(int index) {}

    /// Called before a clean shutdown.
    default void onClose() {}

    /// Called when the process has exited.
    default void onStop() {}

    /// A component that does nothing.
    NodeComponent NONE = new NodeComponent() {};
}
