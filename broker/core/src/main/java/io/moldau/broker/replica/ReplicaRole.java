package io.moldau.broker.replica;

/// The current role of this node's replica of a partition. Confined to the partition's shard
/// thread.
sealed interface ReplicaRole
        permits ReplicaRole.Offline, ReplicaRole.SoleReplica, LeaderRole, FollowerRole {
    /// Returns the partition's leader epoch, whichever node is the leader.
    int leaderEpoch();

    /// Returns true if the replica accepts appends and serves all reads in this role.
    boolean isLeader();

    /// Called after an append or a flush, either of which may have advanced the ackable end offset.
    void onAckableEndAdvanced();

    /// Called once this role has become the replica's current role.
    void start(PartitionView view);

    /// Called for a metadata change that does not end the role.
    void onMetadata(PartitionView view);

    /// Runs the periodic checks.
    void tick();

    /// Returns false if [#tick()] has nothing to do until the role calls [RoleOwner#startTicks()].
    boolean needsTicks();

    /// Ends the role. It performs no further work.
    void stop();

    /// The role of a replica whose partition has no known leader or whose log is unusable.
    record Offline(int leaderEpoch) implements ReplicaRole {
        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public void onAckableEndAdvanced() {
            // No request waits for an offline replica.
        }

        @Override
        public void start(PartitionView view) {
            // There is nothing to start.
        }

        @Override
        public void onMetadata(PartitionView view) {
            // Every metadata change replaces this role.
        }

        @Override
        public void tick() {
            // The role manager retries the transition.
        }

        @Override
        public boolean needsTicks() {
            return true;
        }

        @Override
        public void stop() {
            // There is nothing to stop.
        }
    }

    /// The role of the only replica of a partition. Its records are committed as soon as they are
    /// ackable.
    record SoleReplica(
            int leaderEpoch, ReplicaLogHandle logHandle, HighWatermarkTracker highWatermark)
            implements ReplicaRole {
        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public void onAckableEndAdvanced() {
            highWatermark.raiseToAckableEnd();
        }

        @Override
        public void start(PartitionView view) {
            if (logHandle.isOpen()) {
                onAckableEndAdvanced();
            }
        }

        @Override
        public void onMetadata(PartitionView view) {
            // No such change affects a sole replica.
        }

        @Override
        public void tick() {
            // There are no followers to check.
        }

        @Override
        public boolean needsTicks() {
            return false;
        }

        @Override
        public void stop() {
            // There is nothing to stop.
        }
    }
}
