package io.moldau.broker.replication;

import io.moldau.metadata.PartitionImage;

/// Creates the leader and follower state machines. The simulation substitutes faulty ones to verify
/// that its checkers detect the bugs.
public interface ReplicaStateMachineFactory {
    ReplicaStateMachineFactory PRODUCTION = new ReplicaStateMachineFactory() {};

    /// @param image a partition state in which `nodeId` is the leader
    default LeaderReplica leader(
            int nodeId,
            PartitionImage image,
            ReplicaLog log,
            ReplicationSettings settings,
            long nowMs) {
        return new LeaderReplica(nodeId, image, log, settings, nowMs);
    }

    /// @param image a partition state in which another node is the leader
    default FollowerReplica follower(
            PartitionImage image, ReplicaLog log, ReplicationSettings settings, long nowMs) {
        return new FollowerReplica(image, log, settings, nowMs);
    }
}
