/// Runs the production controller on the simulated quorum leader, and simulates the nodes' sessions
/// with it.
///
/// This package uses `sim.metadata` and `sim.network`.
@NullMarked
package io.moldau.chaos.sim.controller;

import org.jspecify.annotations.NullMarked;
