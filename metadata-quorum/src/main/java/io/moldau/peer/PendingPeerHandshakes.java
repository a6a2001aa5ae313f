package io.moldau.peer;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntSupplier;

/// A bounded set of accepted connections that have not authenticated yet. When it is full, the
/// oldest connection is closed, because a real node completes the handshake quickly.
final class PendingPeerHandshakes {
    /// A node opens one connection at a time for each of gRPC, the quorum and replication.
    private static final int CONNECTIONS_PER_NODE = 3;

    private final int max;
    private final IntSupplier nodeCount;

    /// In the order of acceptance.
    private final Set<Channel> connections = Collections.synchronizedSet(new LinkedHashSet<>());

    /// @param max the limit, unless the cluster's nodes can exceed it when they start together
    PendingPeerHandshakes(int max, IntSupplier nodeCount) {
        this.nodeCount = nodeCount;
        this.max = max;
    }

    void add(Channel accepted) {
        if (connections.size() >= Math.max(max, CONNECTIONS_PER_NODE * nodeCount.getAsInt())) {
            closeOldest();
        }
        connections.add(accepted);
    }

    /// Removes a connection that has authenticated or closed.
    void remove(Channel accepted) {
        connections.remove(accepted);
    }

    private void closeOldest() {
        synchronized (connections) {
            var oldest = connections.iterator().next();
            connections.remove(oldest);
            // Bypass gRPC, whose graceful shutdown would delay the close.
            var _ = oldest.pipeline().firstContext().close();
        }
    }
}
