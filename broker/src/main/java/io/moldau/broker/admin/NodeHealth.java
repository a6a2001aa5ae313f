package io.moldau.broker.admin;

/// The result of a liveness or readiness check.
///
/// @param problem the reason why the check failed; empty if it passed
record NodeHealth(String problem) {
    private static final NodeHealth HEALTHY = new NodeHealth("");

    /// A node is live until it has a fatal error.
    static NodeHealth live(NodeView node) {
        return node.failure().isEmpty() ? HEALTHY : new NodeHealth(node.failure());
    }

    /// A node is ready if it is registered and unfenced, knows the leader of the metadata quorum,
    /// and has recovered its logs.
    static NodeHealth ready(NodeView node) {
        if (!node.failure().isEmpty()) {
            return live(node);
        }
        var self = node.image().node(node.nodeId());
        if (self == null) {
            return new NodeHealth("This node is not registered yet.");
        }
        if (self.fenced()) {
            return new NodeHealth("The controller has fenced this node.");
        }
        return node.quorum().leaderId() < 0
                ? new NodeHealth("The metadata quorum has no leader.")
                : new NodeHealth(node.logs().recovery());
    }

    boolean isHealthy() {
        return problem.isEmpty();
    }
}
