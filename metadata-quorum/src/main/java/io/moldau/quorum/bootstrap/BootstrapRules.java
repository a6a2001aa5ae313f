package io.moldau.quorum.bootstrap;

import java.util.Set;

/// The conditions under which a new node bootstraps a cluster with the configured nodes.
///
/// @param setting the name of the setting that lists the addresses, for messages
/// @param brokerOnly the node never bootstraps a cluster and is never an initial voter
/// @param partialList the list may contain any subset of the controllers, so the node also contacts
///   the nodes that those list
/// @param initialNodesMin how many distinct nodes the addresses must lead to
/// @param rejoining the node has records of an existing cluster, and only joins that cluster
/// @param initialNodes if not empty, exactly the nodes with these ids bootstrap the cluster, and
///   the other addresses need not respond
public record BootstrapRules(
        String setting,
        boolean brokerOnly,
        boolean partialList,
        int initialNodesMin,
        boolean rejoining,
        Set<Integer> initialNodes) {
    /// All nodes have the same `cluster.join`, and each of them may vote.
    public static final BootstrapRules CLUSTER_JOIN =
            new BootstrapRules("cluster.join", false, false, 1);

    /// The rules for a node without records.
    public BootstrapRules(
            String setting, boolean brokerOnly, boolean partialList, int initialNodesMin) {
        this(setting, brokerOnly, partialList, initialNodesMin, false, Set.of());
    }
}
