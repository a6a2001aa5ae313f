package io.moldau.chaos.sim.network;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;

/// A simulated gRPC channel from one node to another.
public final class SimGrpcChannel extends Channel {
    private final SimGrpcCalls calls;
    private final SimPeer source;
    private final SimPeer target;

    public SimGrpcChannel(SimGrpcCalls calls, SimPeer source, SimPeer target) {
        this.calls = calls;
        this.source = source;
        this.target = target;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return calls.open(source, target, method);
    }

    @Override
    public String authority() {
        return "node-" + target.id();
    }
}
