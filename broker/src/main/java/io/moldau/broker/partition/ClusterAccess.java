package io.moldau.broker.partition;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.env.HostPort;

/// Gives replication access to the other nodes. Thread-safe.
public interface ClusterAccess {
    /// Registers a gRPC service for other nodes to call. The service must not block.
    void serve(ServerServiceDefinition service);

    Channel channelTo(HostPort node);

    /// Returns the node epoch of this process's registration, or -1 if it has not registered yet.
    long nodeEpoch();

    /// Returns the factory of the leader and follower state machines.
    default ReplicaStateMachineFactory stateMachineFactory() {
        return ReplicaStateMachineFactory.PRODUCTION;
    }
}
