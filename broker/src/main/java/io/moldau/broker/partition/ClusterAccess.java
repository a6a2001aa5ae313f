package io.moldau.broker.partition;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.moldau.broker.replication.ReplicaCores;
import io.moldau.peer.PeerAddress;

/// The other nodes, as replication reaches them. Any thread.
public interface ClusterAccess {
    /// Lets other nodes call this one. Nothing of it blocks.
    void serve(ServerServiceDefinition service);

    Channel channelTo(PeerAddress node);

    /// Of this process's registration; -1 while it has none.
    long nodeEpoch();

    /// What leaders and followers are made by.
    default ReplicaCores cores() {
        return ReplicaCores.PRODUCTION;
    }
}
