package io.moldau.chaos.proxy;

import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// One connection through a [Link]: the socket of the connecting node and the socket to the target.
final class Relay {
    private final Link link;
    private final Socket source;
    private final Socket target;
    private final AtomicBoolean alive = new AtomicBoolean(true);
    private final AtomicInteger ends = new AtomicInteger();

    /// True once data has been discarded. The rest of the stream would be corrupt, so it is
    /// discarded too.
    private volatile boolean tainted;

    Relay(Link link, Socket source, Socket target) {
        this.link = link;
        this.source = source;
        this.target = target;
    }

    void start(Traffic traffic) {
        new Passage(traffic, Way.FORWARD, this, source, target).start();
        new Passage(traffic, Way.BACKWARD, this, target, source).start();
    }

    boolean isAlive() {
        return alive.get();
    }

    /// Returns true if data must be discarded instead of forwarded.
    boolean swallows() {
        tainted |= link.swallows();
        return tainted;
    }

    boolean isTainted() {
        return tainted;
    }

    void taint() {
        tainted = true;
    }

    /// Called when reading in one direction ends. If the target ended it, the link probes the
    /// target before the EOF or reset is forwarded, so that a reconnect to a dead process is
    /// refused.
    void hasEnded(Way way) {
        if (way == Way.BACKWARD && isAlive()) {
            link.lookAtTarget();
        }
    }

    /// Forwards the EOF of one direction.
    void endOf(Way way, Socket to) throws IOException {
        if (!swallows()) {
            to.shutdownOutput();
        }
        if (ends.incrementAndGet() == Way.values().length) {
            close(false);
        }
    }

    /// Resets both sockets immediately.
    void breakOff() {
        close(true);
    }

    private void close(boolean abruptly) {
        if (!alive.compareAndSet(true, false)) {
            return;
        }
        Link.closeQuietly(source, abruptly);
        Link.closeQuietly(target, abruptly);
        link.forget(this);
    }
}
