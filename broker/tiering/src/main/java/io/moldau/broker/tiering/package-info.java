/// Tiered storage (KIP-405): leaders upload closed segments, apply retention to them and delete
/// their objects.
///
/// An upload counts when the quorum commits it. An object is deleted only if committed metadata
/// proves that it is not needed and never will be, so a stale leader can do no harm.
///
/// Decisions are made on the partition's shard thread. Calls to the store block, and run on the
/// executors of [io.moldau.broker.tiering.TieringWorkers], which the simulator replaces.
package io.moldau.broker.tiering;
