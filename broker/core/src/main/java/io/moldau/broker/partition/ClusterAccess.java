package io.moldau.broker.partition;

import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.FormerLeadership;
import java.util.Map;

/// Gives replication access to the other nodes. Thread-safe.
public interface ClusterAccess {
    ReplicationTransport transport();

    /// Returns the node epoch of this process's registration, or -1 if it has not registered yet.
    long nodeEpoch();

    /// Returns the result of [FormerLeaderships#of] if this process started with a possible loss.
    default Map<PartitionId, FormerLeadership> formerLeaderships() {
        return Map.of();
    }

    /// Returns the factory of the leader and follower state machines.
    default ReplicaStateMachineFactory stateMachineFactory() {
        return ReplicaStateMachineFactory.PRODUCTION;
    }

    /// Returns the direct memory for the records that are in flight to all followers.
    default long bufferBytes() {
        return Long.MAX_VALUE;
    }
}
