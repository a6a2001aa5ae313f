package io.moldau.broker.partition;

import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.stream.ReplicationTransport;

/// Gives replication access to the other nodes. Thread-safe.
public interface ClusterAccess {
    ReplicationTransport transport();

    /// Returns the node epoch of this process's registration, or -1 if it has not registered yet.
    long nodeEpoch();

    default FormerLeaderships formerLeaderships() {
        return FormerLeaderships.NONE;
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
