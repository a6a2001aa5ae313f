package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.controller.SimController;
import io.moldau.chaos.sim.invariant.ReplicationChecker;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.network.SimPeer;
import io.moldau.chaos.sim.network.SimStreams;
import io.moldau.chaos.sim.tier.SimObjectStore;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimLogLayout;
import io.moldau.chaos.sim.world.StepFaults;
import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataCommand;
import java.util.List;
import java.util.function.Function;

/// The parts of the simulation that all nodes share.
///
/// @param bootstrapCommands the commands that created the initial metadata
/// @param peers resolves an address to the node that listens on it
record NodeEnvironment(
        SimContext context,
        SimLogLayout layout,
        SimNetwork network,
        SimStreams streams,
        SimObjectStore store,
        StepFaults stepFaults,
        SimMetadataQuorum metadata,
        List<MetadataCommand> bootstrapCommands,
        SimController controller,
        ReplicationChecker replicationChecker,
        Function<HostPort, SimPeer> peers) {}
