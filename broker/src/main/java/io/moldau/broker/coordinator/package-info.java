/// The runtime that the group coordinator and the transaction coordinator share.
///
/// [Seats] determines which ids this node coordinates, and in which epoch. [Strand] runs tasks and
/// timers in order without a dedicated thread. [Slots] loads and unloads the in-memory state of a
/// [Protocol]. [Commands] submits metadata commands and retries saves. Transactions keep all their
/// state in the metadata, so they need only the mapping of ids to coordinator partitions and the
/// executor.
@NullMarked
package io.moldau.broker.coordinator;

import org.jspecify.annotations.NullMarked;
