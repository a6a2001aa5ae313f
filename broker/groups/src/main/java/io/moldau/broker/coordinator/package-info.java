/// The runtime that the group coordinator and the transaction coordinator share.
///
/// [CoordinatorOwnership] determines which ids this node coordinates, and in which epoch.
/// [SerialExecutor] runs tasks and timers in order without a dedicated thread. [CoordinatorRuntime]
/// loads and unloads the in-memory state of a [CoordinatorStateMachine]. [CommandWriter] submits
/// metadata commands and retries saves. Transactions keep all their state in the metadata, so they
/// need only the mapping of ids to coordinator partitions and the executor.
@NullMarked
package io.moldau.broker.coordinator;

import org.jspecify.annotations.NullMarked;
