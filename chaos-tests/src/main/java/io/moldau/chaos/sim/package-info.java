/// Deterministic simulation of a cluster with fault injection, on one thread and in virtual time.
///
/// This package runs one seed ([Simulation]), injects its faults ([SimNemesis]), runs many seeds in
/// parallel ([SeedRunner]) and implements `moldau chaos sim`. Simulated code must not use the
/// system clock or real files. The subpackages depend on each other as follows:
///
/// ```
/// sim → sim.group, sim.client → sim.cluster
/// sim.cluster → sim.invariant → sim.disk → sim.world
/// sim.cluster → sim.controller → sim.metadata → sim.network → sim.world
/// ```
///
/// The same seed on the same commit produces the same history.
@NullMarked
package io.moldau.chaos.sim;

import org.jspecify.annotations.NullMarked;
