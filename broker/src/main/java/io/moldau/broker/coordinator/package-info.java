/// What all coordinators stand on: those of both kinds of groups, and that of transactions.
///
/// What lives here: who coordinates what and in which epoch ([Seats]), and tasks in order without a
/// thread of their own ([Serial]). What it may touch: the metadata, through its `MetadataStore`.
/// Who calls it: `broker.group`, `broker.txn`, their handlers in `broker.api`, and the simulator.
@NullMarked
package io.moldau.broker.coordinator;

import org.jspecify.annotations.NullMarked;
