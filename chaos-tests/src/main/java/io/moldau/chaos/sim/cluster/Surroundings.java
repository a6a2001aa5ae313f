package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.controller.SimController;
import io.moldau.chaos.sim.judge.Oracle;
import io.moldau.chaos.sim.metadata.SimMetadata;
import io.moldau.chaos.sim.network.Peer;
import io.moldau.chaos.sim.network.SimCalls;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.Layout;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.MetadataCommand;
import io.moldau.peer.PeerAddress;
import java.util.List;
import java.util.function.Function;

/// The parts of the simulation that all nodes share.
///
/// @param firstCommands the commands that created the initial metadata
/// @param peers resolves an address to the node that listens on it
record Surroundings(
        World world,
        Layout layout,
        SimNetwork network,
        SimCalls calls,
        SimMetadata metadata,
        List<MetadataCommand> firstCommands,
        SimController controller,
        Oracle oracle,
        Function<PeerAddress, Peer> peers) {}
