package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.SimFault;

/// A client's connection to a node. Requests and responses arrive in order. Messages that are in
/// flight when it closes are lost, and the other side is not notified. A request that waits in a
/// paused node still runs, unless the node has applied newer metadata first.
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
        lastRequestArrivalMs = send(lastRequestArrivalMs, () -> ifOpen(() -> enqueue(arrival)));
    }

    private void enqueue(Runnable request) {
        long index = node.image().appliedIndex();
        node.deliverRequest(
                incarnation,
                () -> {
                    if (open || node.image().appliedIndex() == index) {
                        cluster.context().mark(Mark.ABANDONED_GROUP_REQUEST_RUNS, !open);
                        request.run();
                    }
                });
    }

    void sendResponse(Runnable arrival) {
        lastResponseArrivalMs = send(lastResponseArrivalMs, () -> ifOpen(arrival));
    }

    /// Returns the arrival time of the last message in this direction.
    private long send(long lastArrivalMs, Runnable arrival) {
        if (cluster.network().shouldInject(SimFault.DROP, 0.02)) {
            close();
            return lastArrivalMs;
        }
        long nowMs = cluster.scheduler().nowMs();
        long arrivalMs = Math.max(lastArrivalMs, nowMs + cluster.network().delayMs());
        cluster.schedule(arrivalMs - nowMs, arrival);
        return arrivalMs;
    }

    private void ifOpen(Runnable arrival) {
        if (open) {
            arrival.run();
        }
    }
}
