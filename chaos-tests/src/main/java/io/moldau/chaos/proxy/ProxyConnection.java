package io.moldau.chaos.proxy;

import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// One connection through a [ProxyLink]: the socket of the connecting node and the socket to the
/// target.
final class ProxyConnection {
    private final ProxyLink link;
    private final Socket source;
    private final Socket target;
    private final AtomicBoolean alive = new AtomicBoolean(true);
    private final AtomicInteger closedDirections = new AtomicInteger();

    /// True once data has been discarded. The rest of the stream would be corrupt, so it is
    /// discarded too.
    private volatile boolean lostData;

    ProxyConnection(ProxyLink link, Socket source, Socket target) {
        this.link = link;
        this.source = source;
        this.target = target;
    }

    void start(TrafficShaper shaper) {
        new ProxyPipe(shaper, ProxyDirection.FORWARD, this, source, target).start();
        new ProxyPipe(shaper, ProxyDirection.BACKWARD, this, target, source).start();
    }

    boolean isAlive() {
        return alive.get();
    }

    /// Returns true if data must be discarded instead of forwarded.
    boolean shouldDiscard() {
        lostData |= link.isBlackhole();
        return lostData;
    }

    boolean hasLostData() {
        return lostData;
    }

    void markDataLost() {
        lostData = true;
    }

    /// Called when reading in one direction ends. If the target ended it, the link probes the
    /// target before the EOF or reset is forwarded, so that a reconnect to a dead process is
    /// refused.
    void onReadEnded(ProxyDirection direction) {
        if (direction == ProxyDirection.BACKWARD && isAlive()) {
            link.probeTarget();
        }
    }

    /// Forwards the EOF of one direction.
    void forwardEof(ProxyDirection direction, Socket to) throws IOException {
        if (!shouldDiscard()) {
            to.shutdownOutput();
        }
        if (closedDirections.incrementAndGet() == ProxyDirection.values().length) {
            close(false);
        }
    }

    /// Resets both sockets immediately.
    void reset() {
        close(true);
    }

    private void close(boolean withReset) {
        if (!alive.compareAndSet(true, false)) {
            return;
        }
        ProxyLink.closeQuietly(source, withReset);
        ProxyLink.closeQuietly(target, withReset);
        link.onConnectionClosed(this);
    }
}
