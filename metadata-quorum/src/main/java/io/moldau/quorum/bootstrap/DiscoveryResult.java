package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;

/// The state of cluster discovery after a response.
public sealed interface DiscoveryResult {
    /// Discovery must continue.
    ///
    /// @param reason what the node is waiting for, as a message for the operator
    record Pending(String reason) implements DiscoveryResult {}

    /// This node bootstraps the cluster. It persists the initial membership before it reports it to
    /// the other nodes.
    record CreateCluster(InitialMembership initialMembership) implements DiscoveryResult {}

    /// Another node bootstrapped the cluster, and this node is one of its initial voters.
    record InitialVoter(InitialMembership initialMembership, ClusterPeer self)
            implements DiscoveryResult {}

    /// A cluster exists, and this node must request to join it.
    record Join(String clusterId, HostPort via) implements DiscoveryResult {}

    /// The node cannot join the configured cluster.
    ///
    /// @param otherCluster whether its data or configuration belongs to another cluster
    record Reject(boolean otherCluster, String message) implements DiscoveryResult {}
}
