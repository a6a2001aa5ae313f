package io.moldau.chaos.sim.network;

import io.grpc.MethodDescriptor;
import io.moldau.chaos.sim.world.EventScheduler;
import java.util.ArrayList;
import java.util.List;

/// Tracks the gRPC calls between nodes. Calls that have ended are removed lazily.
public final class SimGrpcCalls {
    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final List<SimGrpcCall<?, ?>> calls = new ArrayList<>();

    public SimGrpcCalls(EventScheduler scheduler, SimNetwork network) {
        this.scheduler = scheduler;
        this.network = network;
    }

    <Q, R> SimGrpcCall<Q, R> open(SimPeer source, SimPeer target, MethodDescriptor<Q, R> method) {
        var call = new SimGrpcCall<>(scheduler, network, source, target, method);
        calls.removeIf(SimGrpcCall::hasEnded);
        calls.add(call);
        return call;
    }

    /// Breaks all calls of an exited process. The kernel closes its sockets, so its peers usually
    /// notice quickly. If the machine is down or the link is cut, they notice only after a timeout.
    public void breakCallsOf(SimProcess node) {
        for (var call : calls) {
            boolean isSource = call.source().id() == node.id();
            if (isSource || call.target().id() == node.id()) {
                var peer = isSource ? call.target() : call.source();
                boolean silent = node.isMachineDown() || network.isCut(node, peer);
                long ms = silent ? network.failureDetectionMs() : network.delayMs();
                call.breakIn(ms, ms);
            }
        }
    }

    public List<SimGrpcCall<?, ?>> all() {
        return calls;
    }
}
