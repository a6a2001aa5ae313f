/// The disk of a simulated node with its failure modes, and the records and batches that simulated
/// producers send.
///
/// This package uses `env.sim` and the log's formats. It does not depend on nodes or the network.
@NullMarked
package io.moldau.chaos.sim.disk;

import org.jspecify.annotations.NullMarked;
