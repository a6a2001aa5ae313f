/// Adds what Ratis lacks for the guarantee that an acknowledged entry, snapshot or vote survives a
/// power failure: missing syncs, and responses that wait for them.
@NullMarked
package io.moldau.quorum.durability;

import org.jspecify.annotations.NullMarked;
