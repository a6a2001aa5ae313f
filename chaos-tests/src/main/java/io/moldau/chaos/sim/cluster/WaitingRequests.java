package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.network.SimProcess;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/// The client requests that have reached one incarnation of a node. They wait in its sockets while
/// its shards do not run, and then run in the order of their arrival.
@NullMarked
final class WaitingRequests {
    private final SimProcess node;
    private final long incarnation;
    private final ArrayDeque<Runnable> requests = new ArrayDeque<>();

    WaitingRequests(SimProcess node) {
        this.node = node;
        this.incarnation = node.incarnation();
    }

    void add(Runnable request) {
        requests.add(request);
        node.deliver(incarnation, this::runAll);
    }

    /// A request may pause the node again.
    private void runAll() {
        while (!requests.isEmpty() && node.isRunning(incarnation)) {
            if (node.shardsBlockedForMs() > 0) {
                node.deliver(incarnation, this::runAll);
                return;
            }
            requests.remove().run();
        }
    }
}
