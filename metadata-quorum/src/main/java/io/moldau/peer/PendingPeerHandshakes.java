package io.moldau.peer;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/// A bounded set of accepted connections that have not authenticated yet. When it is full, the
/// oldest connection is closed, because a real node completes the handshake quickly.
final class PendingPeerHandshakes {
    private final int max;

    /// In the order of acceptance.
    private final Set<Channel> connections = Collections.synchronizedSet(new LinkedHashSet<>());

    PendingPeerHandshakes(int max) {
        this.max = max;
    }

    void add(Channel accepted) {
        if (connections.size() >= max) {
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
