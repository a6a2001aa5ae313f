package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import org.apache.kafka.common.Uuid;

/// A member of a cluster and its inter-node address.
///
/// @param directoryId identifies its metadata directory: a node that lost its disk rejoins as a
///   different member
public record ClusterPeer(int nodeId, Uuid directoryId, HostPort address) {}
