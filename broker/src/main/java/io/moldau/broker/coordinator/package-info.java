/// The runtime of all coordinators: those of both kinds of groups, and that of transactions.
///
/// What lives here: who coordinates what and in which epoch ([Seats]); tasks in order and timers,
/// without a thread of their own ([Strand]); the cores in memory and their takeover ([Slots], into
/// which a [Protocol] is plugged); saves that are awaited ([Commands]). Transactions keep all their
/// state in the metadata, and need only the first two. What it may touch: the metadata, through its
/// `MetadataStore`, and shards. Who calls it: `broker.group`, `broker.txn`, their handlers in
/// `broker.api`, and the simulator.
@NullMarked
package io.moldau.broker.coordinator;

import org.jspecify.annotations.NullMarked;
