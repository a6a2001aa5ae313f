package io.moldau.quorum;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.moldau.env.HostPort;
import io.moldau.quorum.progress.RaftCallGate;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/// Defines the gRPC methods for Ratis's RPCs, and passes the calls of other nodes to Ratis.
final class RaftService {
    static final Metadata.Key<String> SENDER =
            Metadata.Key.of("moldau-address", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> SENDER_ADDRESS = Context.key("moldau-address");
    private static final String SERVICE = "moldau.quorum.Raft";
    static final String STREAMS = "moldau.quorum.RaftStreams";

    static final MethodDescriptor<RequestVoteRequestProto, RequestVoteReplyProto> VOTE =
            method(
                    "RequestVote",
                    RequestVoteRequestProto.getDefaultInstance(),
                    RequestVoteReplyProto.getDefaultInstance());
    static final MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto> APPEND =
            method(
                    "AppendEntries",
                    AppendEntriesRequestProto.getDefaultInstance(),
                    AppendEntriesReplyProto.getDefaultInstance());
    static final MethodDescriptor<InstallSnapshotRequestProto, InstallSnapshotReplyProto> SNAPSHOT =
            method(
                    "InstallSnapshot",
                    InstallSnapshotRequestProto.getDefaultInstance(),
                    InstallSnapshotReplyProto.getDefaultInstance());
    static final MethodDescriptor<StartLeaderElectionRequestProto, StartLeaderElectionReplyProto>
            ELECT =
                    method(
                            "StartLeaderElection",
                            StartLeaderElectionRequestProto.getDefaultInstance(),
                            StartLeaderElectionReplyProto.getDefaultInstance());

    static final MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto> APPENDS =
            MethodDescriptor.newBuilder(
                            new RaftMessageMarshaller<>(
                                    AppendEntriesRequestProto.getDefaultInstance()),
                            new RaftMessageMarshaller<>(
                                    AppendEntriesReplyProto.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(STREAMS, "Appends"))
                    .build();

    private final PeerAddressRegistry addresses;
    private final RaftLink link;

    RaftService(PeerAddressRegistry addresses, RaftLink link) {
        this.addresses = addresses;
        this.link = link;
    }

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> method(
            String name, Q request, A reply) {
        return MethodDescriptor.newBuilder(
                        new RaftMessageMarshaller<>(request), new RaftMessageMarshaller<>(reply))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .build();
    }

    /// Returns the service that handles the other nodes' unary calls.
    ServerServiceDefinition unaryCalls() {
        return ServerInterceptors.intercept(methods(), new SenderReader());
    }

    private static final class SenderReader implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var sender = Context.current().withValue(SENDER_ADDRESS, headers.get(SENDER));
            return Contexts.interceptCall(sender, call, headers, next);
        }
    }

    /// Returns the append stream service, which runs on the event loop. The leader opens a stream
    /// only after this node has caught up, so an append only goes to the log cache and the log
    /// writer and does not block.
    ServerServiceDefinition streams() {
        var service =
                ServerServiceDefinition.builder(STREAMS)
                        .addMethod(
                                APPENDS,
                                ServerCalls.asyncBidiStreamingCall(ServerAppendStream::new))
                        .build();
        return ServerInterceptors.intercept(service, new SenderReader());
    }

    private final class ServerAppendStream implements StreamObserver<AppendEntriesRequestProto> {
        private final StreamObserver<AppendEntriesReplyProto> replies;
        private RaftLink.@Nullable Serving target;
        private boolean ended;

        private ServerAppendStream(StreamObserver<AppendEntriesReplyProto> replies) {
            this.replies = replies;
        }

        @Override
        public void onNext(AppendEntriesRequestProto append) {
            try {
                if (target == null) { // All requests of a stream have the same sender and target.
                    target = targetServer(append.getServerRequest());
                }
                var _ =
                        appendWithoutWaiting(target, append)
                                .whenComplete((reply, failure) -> respond(append, reply, failure));
            } catch (IOException | RuntimeException error) {
                respond(append, null, error);
            }
        }

        private synchronized void respond(
                AppendEntriesRequestProto append,
                @Nullable AppendEntriesReplyProto reply,
                @Nullable Throwable failure) {
            if (ended) {
                return;
            }
            try {
                if (reply == null) {
                    ended = true;
                    reject(replies, failure == null ? new IOException("no response") : failure);
                } else if (append.getEntriesCount() > 0
                        || reply.getResult() != AppendResult.SUCCESS) {
                    replies.onNext(reply);
                }
            } catch (RuntimeException streamClosed) {
                ended = true; // The leader sees the stream end and probes this node's log again.
            }
        }

        @Override
        public synchronized void onError(Throwable error) {
            ended = true;
        }

        @Override
        public synchronized void onCompleted() {
            if (!ended) {
                ended = true;
                replies.onCompleted();
            }
        }
    }

    /// A rejection ends the stream, and the leader continues with calls that may wait.
    private CompletableFuture<AppendEntriesReplyProto> appendWithoutWaiting(
            RaftLink.Serving target, AppendEntriesRequestProto append) throws IOException {
        if (target.info().isCandidate() || target.isNewTerm(append)) {
            throw new RaftCallGate.BlockedException();
        }
        return link.gate().callWithoutWaiting(() -> target.appends().append(append));
    }

    private ServerServiceDefinition methods() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        VOTE,
                        ServerCalls.asyncUnaryCall((request, reply) ->
                                respond(
                                        request.getServerRequest(),
                                        reply,
                                        server -> vote(server, request))))
                .addMethod(
                        ELECT,
                        ServerCalls.asyncUnaryCall((request, reply) ->
                                respond(
                                        request.getServerRequest(),
                                        reply,
                                        _ -> link.startElection(request))))
                .addMethod(
                        SNAPSHOT,
                        ServerCalls.asyncUnaryCall((request, reply) ->
                                respond(
                                        request.getServerRequest(),
                                        reply,
                                        _ -> link.receiveSnapshot(request))))
                .addMethod(APPEND, ServerCalls.asyncUnaryCall(this::handleAppend))
                .build();
    }

    private RequestVoteReplyProto vote(RaftServerProtocol server, RequestVoteRequestProto request)
            throws IOException {
        var response =
                request.getPreVote()
                        ? link.gate().call(() -> server.requestVote(request))
                        : link.gate().callExclusively(() -> server.requestVote(request));
        link.syncVote(request);
        return response;
    }

    private interface Handler<A> {
        A handle(RaftServerProtocol server) throws IOException;
    }

    private <A> void respond(
            RaftRpcRequestProto header, StreamObserver<A> reply, Handler<A> handler) {
        A response;
        try {
            response = handler.handle(targetServer(header).server());
        } catch (IOException | RuntimeException error) {
            reject(reply, error);
            return;
        }
        reply.onNext(response);
        reply.onCompleted();
    }

    /// Handles the append asynchronously, so that no thread blocks on the disk.
    private void handleAppend(
            AppendEntriesRequestProto request, StreamObserver<AppendEntriesReplyProto> reply) {
        try {
            var _ =
                    link.appendWhenPossible(targetServer(request.getServerRequest()), request)
                            .whenComplete((response, failure) -> {
                                if (failure == null) {
                                    reply.onNext(response);
                                    reply.onCompleted();
                                } else {
                                    reject(reply, failure);
                                }
                            });
        } catch (IOException | RuntimeException error) {
            reject(reply, error);
        }
    }

    private static void reject(StreamObserver<?> reply, Throwable error) {
        reply.onError(
                Status.FAILED_PRECONDITION.withDescription(error.toString()).asRuntimeException());
    }

    /// Records the sender's address and returns the server that the call is addressed to.
    private RaftLink.Serving targetServer(RaftRpcRequestProto header) throws IOException {
        var serving = link.serving();
        checkTarget(serving.server().getId(), header.getReplyId());
        if (serving.info().getLifeCycleState().isClosingOrClosed()) {
            throw new IOException("the node is stopping"); // Ratis would log this as an error.
        }
        var sender = SENDER_ADDRESS.get();
        if (sender != null) {
            addresses.onAnnouncement(
                    RaftPeerId.valueOf(header.getRequestorId()),
                    HostPort.parse(sender, 0).requireConnectable());
        }
        return serving;
    }

    /// Rejects a call for another peer. An address may have been reused by another node, or by the
    /// same node with a new disk.
    private static void checkTarget(RaftPeerId self, ByteString targetId) throws IOException {
        if (!RaftPeerId.valueOf(targetId).equals(self)) {
            throw new IOException(
                    "peer id mismatch: this is %s, not %s"
                            .formatted(self, RaftPeerId.valueOf(targetId)));
        }
    }
}
