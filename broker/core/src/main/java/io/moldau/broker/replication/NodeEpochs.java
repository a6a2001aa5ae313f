package io.moldau.broker.replication;

/// Supplies the node epochs of the nodes that are currently eligible for an ISR.
@FunctionalInterface
public interface NodeEpochs {
    /// The result of [#epochOf] for a node that is unknown, fenced or in controlled shutdown.
    long NOT_ELIGIBLE = -1;

    /// Returns the epoch of the node's current registration, or [#NOT_ELIGIBLE]. The leader itself
    /// keeps its epoch during controlled shutdown, so that it can still add its successor to the
    /// ISR.
    long epochOf(int node);

    /// Returns true if the node's replica is impaired, and may join the ISR only while that is
    /// smaller than `min.insync.replicas`.
    ///
    /// @param isrSize without that node
    default boolean isExcludedFromIsr(int node, int isrSize) {
        return false;
    }
}
