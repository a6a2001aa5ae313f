/// The simulated network between nodes: message delays, network partitions, and gRPC calls without
/// sockets.
///
/// This package uses `sim.world`.
@NullMarked
package io.moldau.chaos.sim.network;

import org.jspecify.annotations.NullMarked;
