package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;

/// The state of cluster discovery after a response.
public sealed interface Verdict {
    /// Discovery must continue.
    ///
    /// @param why what the node is waiting for, as a message for the operator
    record KeepAsking(String why) implements Verdict {}

    /// This node bootstraps the cluster. It persists the initial membership before it reports it to
    /// the other nodes.
    record Found(Formation formation) implements Verdict {}

    /// Another node bootstrapped the cluster, and this node is one of its initial voters.
    record Belong(Formation formation, Peer self) implements Verdict {}

    /// A cluster exists, and this node must request to join it.
    record Join(String clusterId, PeerAddress via) implements Verdict {}

    /// The node cannot join the configured cluster.
    ///
    /// @param otherCluster whether its data or configuration belongs to another cluster
    record Refuse(boolean otherCluster, String sentence) implements Verdict {}
}
