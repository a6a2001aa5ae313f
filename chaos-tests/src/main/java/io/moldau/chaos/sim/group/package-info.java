/// Simulated classic, consumer, share and streams groups.
///
/// Each node runs the production group coordinator on the metadata that the node has applied.
/// Members join, heartbeat, commit, crash and pause. Checkers verify partition ownership,
/// generations and committed offsets. This package uses `broker.group` and `sim.cluster`.
///
/// Requests and responses are the coordinator's own event types. The request handlers that decode
/// them, and Ratis, are not part of the simulation.
@NullMarked
package io.moldau.chaos.sim.group;

import org.jspecify.annotations.NullMarked;
