package io.moldau.chaos.sim.network;

import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/// One endpoint of a gRPC call between nodes.
public interface SimPeer extends SimProcess {
    /// Returns the node's replication service, or null if it does not serve other nodes.
    @Nullable ServerServiceDefinition replicationService();

    /// Runs the process's due tasks.
    void drive();
}
