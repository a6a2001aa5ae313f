package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimFault;

/// A client's connection to a node. Requests and responses arrive in order. Messages that are in
/// flight when it closes are lost, and the other side is not notified.
final class SimClientConnection {
    private final SimCluster cluster;
    private final SimNode node;
    private final long incarnation;
    private boolean open = true;
    private long lastRequestArrivalMs;
    private long lastResponseArrivalMs;

    SimClientConnection(SimCluster cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
        this.incarnation = node.incarnation();
    }

    SimNode node() {
        return node;
    }

    boolean isOpen() {
        return open && node.isRunning(incarnation);
    }

    void close() {
        open = false;
    }

    void sendRequest(Runnable arrival) {
        if (cluster.network().shouldInject(SimFault.DROP, 0.02)) {
            close();
            return;
        }
        long nowMs = cluster.scheduler().nowMs();
        lastRequestArrivalMs = Math.max(lastRequestArrivalMs, nowMs + cluster.network().delayMs());
        cluster.schedule(
                lastRequestArrivalMs - nowMs,
                () -> node.deliver(incarnation, () -> ifOpen(arrival)));
    }

    void sendResponse(Runnable arrival) {
        if (cluster.network().shouldInject(SimFault.DROP, 0.02)) {
            close();
            return;
        }
        long nowMs = cluster.scheduler().nowMs();
        lastResponseArrivalMs =
                Math.max(lastResponseArrivalMs, nowMs + cluster.network().delayMs());
        cluster.schedule(lastResponseArrivalMs - nowMs, () -> ifOpen(arrival));
    }

    private void ifOpen(Runnable arrival) {
        if (open) {
            arrival.run();
        }
    }
}
