package io.moldau.quorum.session;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.cluster.AwaitVisibleRequest;
import io.moldau.proto.cluster.AwaitVisibleResponse;
import io.moldau.proto.cluster.SessionRequest;
import io.moldau.proto.cluster.SessionsGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The gRPC client for a controller on another node.
final class RemoteSessionHost implements SessionHost {
    private static final long NETWORK_MARGIN_MS = 500;

    private final Channel channel;
    private final String clusterId;

    RemoteSessionHost(Channel channel, String clusterId) {
        this.channel = channel;
        this.clusterId = clusterId;
    }

    @Override
    public Handle open(Hello hello, SessionClient client) {
        // The client only submits a task, so it can run on the event loop.
        var requests =
                SessionsGrpc.newStub(channel)
                        .withExecutor(Runnable::run)
                        .session(new ResponseObserver(client));
        var first = SessionRequest.newBuilder();
        first.getHelloBuilder()
                .setClusterId(clusterId)
                .setNodeId(hello.nodeId())
                .setIncarnation(ProtoValues.toProto(hello.incarnation()))
                .setNodeEpoch(hello.nodeEpoch());
        requests.onNext(first.build());
        return new RequestStream(requests);
    }

    private record RequestStream(StreamObserver<SessionRequest> requests) implements Handle {
        @Override
        public void heartbeat(Heartbeat heartbeat) {
            requests.onNext(
                    SessionRequest.newBuilder()
                            .setHeartbeat(SessionCodec.encode(heartbeat))
                            .build());
        }

        @Override
        public void disconnect() {
            requests.onError(Status.CANCELLED.asRuntimeException());
        }
    }

    private record ResponseObserver(SessionClient client)
            implements StreamObserver<io.moldau.proto.cluster.HeartbeatResponse> {
        @Override
        public void onNext(io.moldau.proto.cluster.HeartbeatResponse message) {
            client.onResponse(SessionCodec.decode(message));
        }

        @Override
        public void onError(Throwable failure) {
            client.onSessionEnd(
                    switch (Status.fromThrowable(failure).getCode()) {
                        case FAILED_PRECONDITION -> SessionEnd.NOT_CONTROLLER;
                        case NOT_FOUND -> SessionEnd.UNKNOWN_NODE;
                        case ABORTED -> SessionEnd.REPLACED;
                        default -> SessionEnd.BROKEN;
                    });
        }

        @Override
        public void onCompleted() {
            client.onSessionEnd(SessionEnd.BROKEN);
        }
    }

    @Override
    public CompletableFuture<Boolean> awaitVisible(long index, long timeoutMs) {
        var request =
                AwaitVisibleRequest.newBuilder()
                        .setIndex(index)
                        .setTimeoutMs((int) timeoutMs)
                        .build();
        var stub =
                SessionsGrpc.newStub(channel)
                        .withDeadlineAfter(timeoutMs + NETWORK_MARGIN_MS, TimeUnit.MILLISECONDS);
        return UnaryCalls.<AwaitVisibleResponse>call(reply -> stub.awaitVisible(request, reply))
                .handle((response, failure) -> failure == null && response.getVisible());
    }
}
