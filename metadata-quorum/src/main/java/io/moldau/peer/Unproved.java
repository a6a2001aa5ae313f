package io.moldau.peer;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/// A bounded set of accepted connections that have not authenticated yet. When it is full, the
/// oldest connection is closed, because a real node completes the handshake quickly.
final class Unproved {
    private final int max;

    /// In the order of acceptance.
    private final Set<Channel> all = Collections.synchronizedSet(new LinkedHashSet<>());

    Unproved(int max) {
        this.max = max;
    }

    void add(Channel accepted) {
        if (all.size() >= max) {
            dismissOldest();
        }
        all.add(accepted);
    }

    /// Removes a connection that has authenticated or closed.
    void remove(Channel accepted) {
        all.remove(accepted);
    }

    private void dismissOldest() {
        synchronized (all) {
            var oldest = all.iterator().next();
            all.remove(oldest);
            // Bypass gRPC, whose graceful shutdown would delay the close.
            var _ = oldest.pipeline().firstContext().close();
        }
    }
}
