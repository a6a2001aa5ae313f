/// A simulated metadata quorum with the weakest guarantees that its callers must tolerate.
///
/// Commands have a total order and are applied by the production `MetadataMachine`, but may be
/// lost, duplicated or delayed. This package uses `sim.network`.
@NullMarked
package io.moldau.chaos.sim.metadata;

import org.jspecify.annotations.NullMarked;
