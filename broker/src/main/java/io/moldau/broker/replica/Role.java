package io.moldau.broker.replica;

/// The current role of this node's replica of a partition. Confined to the partition's shard
/// thread.
sealed interface Role permits Role.Offline, Role.Lone, LeaderRole, FollowerRole {
    /// Returns the partition's leader epoch, whichever node is the leader.
    int leaderEpoch();

    /// Returns true if the replica accepts appends and serves all reads in this role.
    boolean leads();

    /// Called after an append or a flush, either of which may have advanced the ackable end offset.
    void onPromised();

    /// Called once this role has become the replica's current role.
    void begin(PartitionView view);

    /// Called for a metadata change that does not end the role.
    void onMetadata(PartitionView view);

    /// Runs the periodic checks.
    void tick();

    /// Ends the role. It performs no further work.
    void end();

    /// The role of a replica whose partition has no known leader or whose log is unusable.
    record Offline(int leaderEpoch) implements Role {
        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public void onPromised() {
            // No request waits for an offline replica.
        }

        @Override
        public void begin(PartitionView view) {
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
        public void end() {
            // There is nothing to stop.
        }
    }

    /// The role of the only replica of a partition. Its records are committed as soon as they are
    /// ackable.
    record Lone(int leaderEpoch, LogKeeper keeper, HighWatermark highWatermark) implements Role {
        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public void onPromised() {
            highWatermark.raise(keeper.promisedEnd());
        }

        @Override
        public void begin(PartitionView view) {
            if (keeper.isOpen()) {
                keeper.log().noteHighWatermark(Long.MAX_VALUE);
                onPromised();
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
        public void end() {
            // There is nothing to stop.
        }
    }
}
