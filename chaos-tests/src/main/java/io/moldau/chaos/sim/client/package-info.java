/// Simulated clients and the checkers of their responses: producers, transactional producers,
/// standalone consumers, and an admin client that changes configurations.
///
/// This package uses `sim.cluster` and classes of Kafka's client library.
@NullMarked
package io.moldau.chaos.sim.client;

import org.jspecify.annotations.NullMarked;
