package io.moldau.quorum.replication;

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
import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.PeerGuard;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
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
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/// Defines the gRPC methods for Ratis's RPCs, and passes the calls of other nodes to Ratis.
public final class RaftService {
    static final Metadata.Key<String> SENDER =
            Metadata.Key.of("moldau-address", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Metadata> HEADERS = Context.key("moldau-headers");
    public static final String SERVICE = "moldau.quorum.Raft";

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

    private final PeerAddressRegistry addresses;
    private final RaftLink link;
    private final PeerGuardHeaders guard;

    public RaftService(PeerAddressRegistry addresses, RaftLink link, PeerGuardHeaders guard) {
        this.addresses = addresses;
        this.link = link;
        this.guard = guard;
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
    public ServerServiceDefinition unaryCalls() {
        return ServerInterceptors.intercept(methods(), new HeaderReader());
    }

    private static final class HeaderReader implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var context = Context.current().withValue(HEADERS, headers);
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    private ServerServiceDefinition methods() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        VOTE,
                        ServerCalls.asyncUnaryCall((request, reply) ->
                                respond(request.getServerRequest(), reply, _ -> vote(request))))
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

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        var division = link.serving().division();
        // The index matters only here: a leader repairs a log, but a vote relies on it.
        guard.checkCall(
                request.getServerRequest(), HEADERS.get(), link.gate().call(guard::lastIndex));
        var response =
                request.getPreVote()
                        ? link.gate().call(() -> link.votes().handle(division, request))
                        : link.gate().callExclusively(() -> link.votes().handle(division, request));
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
        var status = Status.FAILED_PRECONDITION.withDescription(error.toString());
        reply.onError(
                error instanceof PeerGuardHeaders.RejectedException rejected
                        ? status.asRuntimeException(rejected.trailers())
                        : status.asRuntimeException());
    }

    /// Checks the sender, records its address and returns the server that the call is addressed to.
    private RaftLink.Serving targetServer(RaftRpcRequestProto header) throws IOException {
        var serving = link.servingFor(header);
        guard.checkCall(header, HEADERS.get(), PeerGuard.UNKNOWN_INDEX);
        var sender = HEADERS.get().get(SENDER);
        if (sender != null) {
            addresses.onAnnouncement(
                    RaftPeerId.valueOf(header.getRequestorId()),
                    HostPort.parse(sender, 0).requireConnectable());
        }
        return serving;
    }
}
