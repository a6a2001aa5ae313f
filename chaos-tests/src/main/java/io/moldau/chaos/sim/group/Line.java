package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Fault;

/// A client's connection to a node. Requests and responses arrive in order. Messages that are in
/// flight when it closes are lost, and the other side is not notified.
final class Line {
    private final SimCluster cluster;
    private final SimNode node;
    private final long life;
    private boolean open = true;
    private long requestMs;
    private long answerMs;

    Line(SimCluster cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
        this.life = node.life();
    }

    SimNode node() {
        return node;
    }

    boolean isOpen() {
        return open && node.lives(life);
    }

    void close() {
        open = false;
    }

    void request(Runnable arrival) {
        if (cluster.network().strikes(Fault.DROP, 0.02)) {
            close();
            return;
        }
        long nowMs = cluster.timeline().nowMs();
        requestMs = Math.max(requestMs, nowMs + cluster.network().delayMs());
        cluster.timeline().in(requestMs - nowMs, () -> node.deliver(life, () -> ifOpen(arrival)));
    }

    void answer(Runnable arrival) {
        if (cluster.network().strikes(Fault.DROP, 0.02)) {
            close();
            return;
        }
        long nowMs = cluster.timeline().nowMs();
        answerMs = Math.max(answerMs, nowMs + cluster.network().delayMs());
        cluster.timeline().in(answerMs - nowMs, () -> ifOpen(arrival));
    }

    private void ifOpen(Runnable arrival) {
        if (open) {
            arrival.run();
        }
    }
}
