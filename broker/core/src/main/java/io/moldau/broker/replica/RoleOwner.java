package io.moldau.broker.replica;

/// The operations that a role needs from its replica.
interface RoleOwner {
    /// Returns the latest metadata, which the role may not have received yet.
    PartitionView view();

    /// Runs [ReplicaRole#tick] periodically, for as long as the role
    /// [needs][ReplicaRole#needsTicks] it.
    void startTicks();

    /// Schedules a [ReplicaRole#tick] soon, so that the state machine can retry after its backoff.
    void tickSoon();

    /// Schedules a [ReplicaRole#tick] after at least `delayMs`.
    void tickIn(long delayMs);

    /// Reports that the disk has no space for more records from the leader.
    void onDiskFull();
}
