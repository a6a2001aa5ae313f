/// The simulated object store, and the invariants of its objects.
///
/// A call to the store takes no simulated time. Its delay is modelled by when the task that makes
/// it runs, and by when the command that follows it reaches the quorum.
package io.moldau.chaos.sim.tier;
