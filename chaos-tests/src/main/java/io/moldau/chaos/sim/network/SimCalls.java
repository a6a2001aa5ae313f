package io.moldau.chaos.sim.network;

import io.grpc.MethodDescriptor;
import io.moldau.chaos.sim.world.Timeline;
import java.util.ArrayList;
import java.util.List;

/// Tracks the gRPC calls between nodes. Calls that have ended are removed lazily.
public final class SimCalls {
    private final Timeline timeline;
    private final SimNetwork network;
    private final List<SimCall<?, ?>> calls = new ArrayList<>();

    public SimCalls(Timeline timeline, SimNetwork network) {
        this.timeline = timeline;
        this.network = network;
    }

    <Q, R> SimCall<Q, R> open(Peer source, Peer target, MethodDescriptor<Q, R> method) {
        var call = new SimCall<>(timeline, network, source, target, method);
        calls.removeIf(SimCall::isOver);
        calls.add(call);
        return call;
    }

    /// Breaks all calls of an exited process. The kernel closes its sockets, so its peers usually
    /// notice quickly. If the machine is down or the link is cut, they notice only after a timeout.
    public void breakThoseOf(SimProcess node) {
        for (var call : calls) {
            boolean calls = call.source().id() == node.id();
            if (calls || call.target().id() == node.id()) {
                var peer = calls ? call.target() : call.source();
                boolean silent = node.hasNoMachine() || network.isCut(node, peer);
                long ms = silent ? network.silenceMs() : network.delayMs();
                call.breakIn(ms, ms);
            }
        }
    }

    public List<SimCall<?, ?>> all() {
        return calls;
    }
}
