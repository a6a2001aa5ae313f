package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.Optional;

/// The identity of a simulated member, and the group and cluster that it belongs to.
///
/// @param group the group ID
/// @param processName a name that is unique in the simulation
record GroupMemberContext(
        String group,
        SimCluster cluster,
        GroupTimeouts timeouts,
        Optional<String> instanceId,
        String processName,
        SimRandom random) {}
