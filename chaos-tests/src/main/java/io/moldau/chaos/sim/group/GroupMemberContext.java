package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;

/// The group and cluster that a simulated member belongs to.
///
/// @param group the group ID
record GroupMemberContext(String group, SimCluster cluster, GroupTimeouts timeouts) {}
