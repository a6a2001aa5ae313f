package io.moldau.chaos.fault;

/// Selects the nodes that a fault affects. It is resolved to node ids when the fault is injected.
public enum FaultTarget {
    /// One random node.
    ONE,
    /// The largest minority of the nodes.
    MINORITY,
    /// The smallest majority of the nodes.
    MAJORITY,
    /// Every node.
    ALL,
    /// The leader of a random partition.
    LEADER,
    /// The leader of the metadata quorum.
    CONTROLLER,

    /// A node other than the controller.
    FOLLOWER
}
