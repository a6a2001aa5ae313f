package io.moldau.quorum.session;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.proto.cluster.AwaitVisibleRequest;
import io.moldau.proto.cluster.AwaitVisibleResponse;
import io.moldau.proto.cluster.SessionRequest;
import io.moldau.proto.cluster.SessionsGrpc.SessionsImplBase;
import io.moldau.quorum.session.SessionHost.Handle;
import io.moldau.quorum.session.SessionHost.HeartbeatResponse;
import io.moldau.quorum.session.SessionHost.Hello;
import io.moldau.quorum.session.SessionHost.SessionClient;
import io.moldau.quorum.session.SessionHost.SessionEnd;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The gRPC service that connects remote nodes to the [SessionHost].
public final class SessionService extends SessionsImplBase {
    private final SessionHost host;
    private final Supplier<String> clusterId;

    public SessionService(SessionHost host, Supplier<String> clusterId) {
        this.host = host;
        this.clusterId = clusterId;
    }

    @Override
    public StreamObserver<SessionRequest> session(
            StreamObserver<io.moldau.proto.cluster.HeartbeatResponse> responses) {
        var stream = new SessionStream(responses);
        // Without a cancel handler, responding to a node that has just disconnected would throw.
        ((ServerCallStreamObserver<io.moldau.proto.cluster.HeartbeatResponse>) responses)
                .setOnCancelHandler(stream::disconnect);
        return stream;
    }

    /// The stream of one session.
    private final class SessionStream implements StreamObserver<SessionRequest>, SessionClient {
        private final StreamObserver<io.moldau.proto.cluster.HeartbeatResponse> responses;
        private @Nullable Handle handle;
        private boolean ended;

        private SessionStream(StreamObserver<io.moldau.proto.cluster.HeartbeatResponse> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(SessionRequest message) {
            switch (message.getKindCase()) {
                case HELLO -> onHello(message.getHello());
                case HEARTBEAT -> onHeartbeat(message.getHeartbeat());
                case KIND_NOT_SET ->
                        closeWithError(Status.INVALID_ARGUMENT.withDescription("empty"));
            }
        }

        private void onHello(io.moldau.proto.cluster.Hello hello) {
            if (!hello.getClusterId().equals(clusterId.get())) {
                closeWithError(
                        Status.PERMISSION_DENIED.withDescription(
                                "This is cluster %s; node %s belongs to %s."
                                        .formatted(
                                                clusterId.get(),
                                                hello.getNodeId(),
                                                hello.getClusterId())));
                return;
            }
            var incarnation = ProtoValues.fromProto(hello.getIncarnation());
            handle =
                    host.open(
                            new Hello(hello.getNodeId(), incarnation, hello.getNodeEpoch()), this);
        }

        private void onHeartbeat(io.moldau.proto.cluster.Heartbeat heartbeat) {
            if (handle == null) {
                closeWithError(
                        Status.INVALID_ARGUMENT.withDescription("heartbeat received before hello"));
                return;
            }
            handle.heartbeat(SessionCodec.decode(heartbeat));
        }

        @Override
        public void onError(Throwable error) {
            disconnect();
        }

        @Override
        public void onCompleted() {
            disconnect();
            finish();
        }

        private void disconnect() {
            if (handle != null) {
                handle.disconnect();
            }
        }

        @Override
        public synchronized void onResponse(HeartbeatResponse response) {
            if (!ended) {
                responses.onNext(SessionCodec.encode(response));
            }
        }

        @Override
        public void onSessionEnd(SessionEnd reason) {
            closeWithError(
                    switch (reason) {
                        case NOT_CONTROLLER -> Status.FAILED_PRECONDITION;
                        case UNKNOWN_NODE -> Status.NOT_FOUND;
                        case REPLACED -> Status.ABORTED;
                        case BROKEN -> Status.CANCELLED;
                    });
        }

        private synchronized void closeWithError(Status status) {
            if (!ended) {
                ended = true;
                responses.onError(status.asRuntimeException());
            }
        }

        private synchronized void finish() {
            if (!ended) {
                ended = true;
                responses.onCompleted();
            }
        }
    }

    @Override
    public void awaitVisible(
            AwaitVisibleRequest request, StreamObserver<AwaitVisibleResponse> responseObserver) {
        var _ =
                host.awaitVisible(request.getIndex(), request.getTimeoutMs())
                        .thenAccept(visible -> {
                            responseObserver.onNext(
                                    AwaitVisibleResponse.newBuilder().setVisible(visible).build());
                            responseObserver.onCompleted();
                        });
    }
}
