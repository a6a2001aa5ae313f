package io.moldau.quorum;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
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
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.RaftLink.AppendReplies;
import io.moldau.quorum.RaftLink.AppendStream;
import io.moldau.quorum.progress.RaftCallGate;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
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

/// Implements Ratis's RPCs as gRPC calls between nodes. Each RPC is a separate call, so that a vote
/// request or a heartbeat can overtake a large append on the same connection.
final class RaftCalls implements RaftLink.Calls {
    private static final Metadata.Key<String> SENDER =
            Metadata.Key.of("moldau-address", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> SENDER_ADDRESS = Context.key("moldau-address");
    private static final String SERVICE = "moldau.quorum.Raft";
    static final String STREAMS = "moldau.quorum.RaftStreams";
    private static final long APPEND_TIMEOUT_MS = 10_000;
    private static final long SNAPSHOT_TIMEOUT_MS = 30_000;

    /// The interval of the heartbeats that are sent while an append is in flight.
    private static final long HEARTBEAT_INTERVAL_MS = 250;

    private static final MethodDescriptor<RequestVoteRequestProto, RequestVoteReplyProto> VOTE =
            method(
                    "RequestVote",
                    RequestVoteRequestProto.getDefaultInstance(),
                    RequestVoteReplyProto.getDefaultInstance());
    private static final MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto>
            APPEND =
                    method(
                            "AppendEntries",
                            AppendEntriesRequestProto.getDefaultInstance(),
                            AppendEntriesReplyProto.getDefaultInstance());
    private static final MethodDescriptor<InstallSnapshotRequestProto, InstallSnapshotReplyProto>
            SNAPSHOT =
                    method(
                            "InstallSnapshot",
                            InstallSnapshotRequestProto.getDefaultInstance(),
                            InstallSnapshotReplyProto.getDefaultInstance());
    private static final MethodDescriptor<
                    StartLeaderElectionRequestProto, StartLeaderElectionReplyProto>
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

    private final PeerChannels channels;
    private final PeerAddressRegistry addresses;
    private final RaftLink link;
    private final ClientInterceptor addressHeader;

    /// The timeout of votes and heartbeats.
    private final long electionTimeoutMs;

    /// @param ownAddress this node's advertised address. It is sent with every call, so that the
    ///   others learn the new address of a restarted node from its vote requests: the node cannot
    ///   register until the leader reaches it
    RaftCalls(
            PeerChannels channels,
            PeerAddressRegistry addresses,
            RaftLink link,
            @Nullable HostPort ownAddress) {
        this.channels = channels;
        this.addresses = addresses;
        this.link = link;
        this.electionTimeoutMs = link.timeouts().electionMs();
        var headers = new Metadata();
        if (ownAddress != null) {
            headers.put(SENDER, ownAddress.toString());
        }
        this.addressHeader = MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> method(
            String name, Q request, A reply) {
        return MethodDescriptor.newBuilder(
                        new RaftMessageMarshaller<>(request), new RaftMessageMarshaller<>(reply))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .build();
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return await(start(VOTE, request, request.getServerRequest(), electionTimeoutMs));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        return await(start(ELECT, request, request.getServerRequest(), electionTimeoutMs));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        return await(start(SNAPSHOT, request, request.getServerRequest(), SNAPSHOT_TIMEOUT_MS));
    }

    /// Sends heartbeats while the append is in flight, so that a slow disk on the follower does not
    /// make either side time out.
    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        if (request.getEntriesCount() == 0) {
            return await(append(request, electionTimeoutMs));
        }
        var reply = append(request, APPEND_TIMEOUT_MS);
        var heartbeatInFlight = new AtomicBoolean();
        while (true) {
            try {
                var response = reply.get(HEARTBEAT_INTERVAL_MS, TimeUnit.MILLISECONDS);
                link.onAppendResponse(target(request.getServerRequest()), request, response);
                return response;
            } catch (TimeoutException timeout) {
                if (heartbeatInFlight.compareAndSet(false, true)) {
                    sendHeartbeat(request, heartbeatInFlight);
                }
            } catch (ExecutionException failed) {
                throw unwrapped(failed);
            } catch (InterruptedException cause) {
                reply.cancel(true);
                throw interrupted(cause);
            }
        }
    }

    private void sendHeartbeat(AppendEntriesRequestProto request, AtomicBoolean heartbeatInFlight)
            throws IOException {
        var heartbeat = request.toBuilder().clearEntries().build();
        var reply = append(heartbeat, electionTimeoutMs);
        reply.addListener(
                () -> {
                    heartbeatInFlight.set(false);
                    var follower = link.follower(target(request.getServerRequest()));
                    if (follower != null && reply.state() == ListenableFuture.State.SUCCESS) {
                        follower.updateLastRpcResponseTime();
                    }
                },
                MoreExecutors.directExecutor());
    }

    @Override
    public void sendCommitNotification(AppendEntriesRequestProto notification) {
        try {
            var _ = append(notification, electionTimeoutMs);
        } catch (IOException unreachable) {
            // The next heartbeat, or the next leader, sends the commit index.
            return;
        }
    }

    private ListenableFuture<AppendEntriesReplyProto> append(
            AppendEntriesRequestProto request, long timeoutMs) throws IOException {
        return start(APPEND, request, request.getServerRequest(), timeoutMs);
    }

    @Override
    public AppendStream openAppends(RaftPeerId follower, AppendReplies replies) throws IOException {
        try {
            var peerChannel = channels.to(addresses.of(follower));
            var options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
            var call =
                    ClientInterceptors.intercept(peerChannel, addressHeader)
                            .newCall(APPENDS, options);
            return new ClientAppendStream(
                    ClientCalls.asyncBidiStreamingCall(call, new ResponseObserver(replies)));
        } catch (RuntimeException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private record ClientAppendStream(StreamObserver<AppendEntriesRequestProto> call)
            implements AppendStream {
        @Override
        public void send(AppendEntriesRequestProto append) {
            call.onNext(append);
        }

        @Override
        public void close() {
            call.onError(Status.CANCELLED.asRuntimeException());
        }
    }

    private record ResponseObserver(AppendReplies replies)
            implements StreamObserver<AppendEntriesReplyProto> {
        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            replies.onResponse(reply);
        }

        @Override
        public void onError(Throwable error) {
            replies.onClosed(Status.fromThrowable(error).getCode() == Status.Code.UNIMPLEMENTED);
        }

        @Override
        public void onCompleted() {
            replies.onClosed(false);
        }
    }

    private static RaftPeerId target(RaftRpcRequestProto request) {
        return RaftPeerId.valueOf(request.getReplyId());
    }

    private <Q, A> ListenableFuture<A> start(
            MethodDescriptor<Q, A> method, Q request, RaftRpcRequestProto header, long timeoutMs)
            throws IOException {
        try {
            var peerChannel = channels.to(addresses.of(target(header)));
            // An election may be requested on the leader's behalf, whose address this is not.
            var channel =
                    method.equals(ELECT)
                            ? peerChannel
                            : ClientInterceptors.intercept(peerChannel, addressHeader);
            var options =
                    CallOptions.DEFAULT
                            .withExecutor(MoreExecutors.directExecutor())
                            .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
            return ClientCalls.futureUnaryCall(channel.newCall(method, options), request);
        } catch (RuntimeException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private static <A> A await(ListenableFuture<A> reply) throws IOException {
        try {
            return reply.get();
        } catch (ExecutionException failed) {
            throw unwrapped(failed);
        } catch (InterruptedException cause) {
            reply.cancel(true);
            throw interrupted(cause);
        }
    }

    private static IOException unwrapped(ExecutionException failed) {
        var cause = failed.getCause();
        // Omit the stack trace: calls to a peer that is down fail repeatedly.
        return cause instanceof StatusRuntimeException error
                ? new IOException(error.getStatus().toString())
                : new IOException(cause);
    }

    private static InterruptedIOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        var wrapped = new InterruptedIOException("the call was interrupted");
        wrapped.initCause(cause);
        return wrapped;
    }

    /// Returns the service that handles the other nodes' unary calls.
    ServerServiceDefinition service() {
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
        if (target.info().isCandidate() || startsTerm(target, append)) {
            throw new RaftCallGate.BlockedException();
        }
        return link.gate().callWithoutWaiting(() -> target.appends().append(append));
    }

    private CompletableFuture<AppendEntriesReplyProto> appendWhenPossible(
            RaftLink.Serving target, AppendEntriesRequestProto append) throws IOException {
        try {
            return startsTerm(target, append)
                    ? link.gate().callExclusively(() -> target.appends().append(append))
                    : link.gate().call(() -> target.appends().append(append));
        } catch (RaftCallGate.BlockedException blocked) {
            link.onAppendBlocked(append);
            throw blocked;
        }
    }

    private static boolean startsTerm(RaftLink.Serving target, AppendEntriesRequestProto append) {
        return append.getLeaderTerm() > target.info().getCurrentTerm();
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
                    appendWhenPossible(targetServer(request.getServerRequest()), request)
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
