package io.moldau.quorum.bootstrap;

/// Under which conditions a new node founds a cluster with the nodes that its settings name.
///
/// @param setting the name of the setting that lists the addresses, for messages
/// @param brokerOnly the node never founds a cluster and is never among its first voters
/// @param partialList the list may name any subset of the controllers, so the node also contacts
///   the nodes that those name
/// @param foundersMin how many distinct nodes the addresses must lead to
public record FoundingRules(
        String setting, boolean brokerOnly, boolean partialList, int foundersMin) {
    /// All nodes have the same `cluster.join`, and each of them may vote.
    public static final FoundingRules CLUSTER_JOIN =
            new FoundingRules("cluster.join", false, false, 1);
}
