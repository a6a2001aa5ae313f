package io.moldau.quorum.bootstrap;

/// Thrown if the node cannot become a member of the configured cluster. The message is one sentence
/// for the operator.
public final class BootstrapException extends RuntimeException {
    private final boolean otherCluster;

    BootstrapException(boolean otherCluster, String message) {
        super(message);
        this.otherCluster = otherCluster;
    }

    /// Returns true if the node's data or configuration belongs to another cluster.
    public boolean otherCluster() {
        return otherCluster;
    }
}
