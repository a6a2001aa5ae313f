/// Checks the safety invariants of replication.
///
/// [ReplicaView] observes each replica, [CommittedRecordModel] models the committed records of a
/// partition, and [ReplicationChecker] reports any contradiction between them. This package reads
/// the state of production partitions and uses `sim.disk`. It does not depend on nodes or the
/// network.
@NullMarked
package io.moldau.chaos.sim.invariant;

import org.jspecify.annotations.NullMarked;
