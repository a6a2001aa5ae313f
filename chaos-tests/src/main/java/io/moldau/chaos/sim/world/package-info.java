/// The types that all parts of a simulation share: virtual time, seeded random sources, the
/// scenario and its faults, invariant violations, and the hooks through which tests inject bugs
/// ([MutationHooks]).
///
/// This package uses only the production types that those hooks refer to.
@NullMarked
package io.moldau.chaos.sim.world;

import org.jspecify.annotations.NullMarked;
