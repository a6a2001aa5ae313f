package io.moldau.broker.app;

import io.moldau.env.HostPort;
import java.util.List;
import java.util.Optional;

/// A summary of a node's cluster.
///
/// @param nodeIds the ids of all known nodes, in ascending order
/// @param isVoter whether the node is a voter of the metadata quorum
/// @param address the address of the inter-node port, which may still be opening; empty if it could
///   not be opened
public record ClusterSummary(List<Integer> nodeIds, boolean isVoter, Optional<HostPort> address) {}
