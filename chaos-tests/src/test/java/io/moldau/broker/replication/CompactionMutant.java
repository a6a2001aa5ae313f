package io.moldau.broker.replication;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.PartitionImage;

/// Bugs in the replication of compacted logs. The simulator must detect each of them. The enum is
/// in the production package so that it can override package-private methods.
public enum CompactionMutant implements MutationHooks {
    /// Removes tombstones and markers while a replica is away, and lets that replica continue its
    /// log.
    IGNORES_ABSENT_REPLICAS {
        @Override
        public long replicatedEndOffset(long production) {
            return Long.MAX_VALUE;
        }
    },
    /// Only the leader waits for an absent replica, which may return under another leader.
    NEVER_COPIES_AGAIN;

    @Override
    public FollowerReplica follower(
            PartitionImage image, ReplicaLog log, ReplicationSettings settings, long nowMs) {
        return new FollowerReplica(image, log, settings, nowMs) {
            @Override
            boolean lacksExpiredRecords(FollowerEvent.Received event) {
                return false;
            }
        };
    }
}
