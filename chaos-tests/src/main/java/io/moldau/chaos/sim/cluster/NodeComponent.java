package io.moldau.chaos.sim.cluster;

/// A component that runs on a node in addition to the broker, and is notified of each incarnation's
/// lifecycle.
public interface NodeComponent {
    /// Called when the process has started, before it registers with the cluster.
    void onStart();

    /// Called when the node has applied the registration of this incarnation.
    void onRegistered();

    /// Called when the node has applied the metadata log up to `index`.
    void onApplied(int index);

    /// Called before a clean shutdown.
    void onClose();

    /// Called when the process has exited.
    void onStop();

    /// A component that does nothing.
    NodeComponent NONE =
            new NodeComponent() {
                @Override
                public void onStart() {
                    // No-op.
                }

                @Override
                public void onRegistered() {
                    // No-op.
                }

                @Override
                public void onApplied(int index) {
                    // No-op.
                }

                @Override
                public void onClose() {
                    // No-op.
                }

                @Override
                public void onStop() {
                    // No-op.
                }
            };
}
