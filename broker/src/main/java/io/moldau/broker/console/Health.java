package io.moldau.broker.console;

/// The result of a liveness or readiness check.
///
/// @param problem the reason why the check failed; empty if it passed
record Health(String problem) {
    private static final Health WELL = new Health("");

    /// A node is live until it has a fatal error.
    static Health live(NodeView node) {
        return node.failure().isEmpty() ? WELL : new Health(node.failure());
    }

    /// A node is ready if it is registered and unfenced, knows the leader of the metadata quorum,
    /// and has recovered its logs.
    static Health ready(NodeView node) {
        if (!node.failure().isEmpty()) {
            return live(node);
        }
        var self = node.image().node(node.nodeId());
        if (self == null) {
            return new Health("This node is not registered yet.");
        }
        if (self.fenced()) {
            return new Health("The controller has fenced this node.");
        }
        return node.quorum().leaderId() < 0
                ? new Health("The metadata quorum has no leader.")
                : new Health(node.logs().recovery());
    }

    boolean isWell() {
        return problem.isEmpty();
    }
}
