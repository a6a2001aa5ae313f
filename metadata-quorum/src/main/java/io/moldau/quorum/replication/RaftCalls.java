package io.moldau.quorum.replication;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.PeerGuard;
import io.moldau.quorum.submit.EntryAppender;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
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
import org.jspecify.annotations.Nullable;

/// Sends Ratis's RPCs as gRPC calls to the [RaftService] of other nodes. Each RPC is a separate
/// call, so that a vote request or a heartbeat can overtake a large append on the same connection.
public final class RaftCalls implements RaftLink.Calls {
    private static final long APPEND_TIMEOUT_MS = 10_000;
    private static final long SNAPSHOT_TIMEOUT_MS = 30_000;

    /// The interval of the heartbeats that are sent while an append is in flight.
    private static final long HEARTBEAT_INTERVAL_MS = 250;

    private final PeerChannels channels;
    private final PeerAddressRegistry addresses;
    private final RaftLink link;
    private final EventLoop streamLoop;
    private final Supplier<EntryAppender> localLog;
    private final PeerGuardHeaders guard;
    private final @Nullable HostPort ownAddress;

    /// The timeout of votes and heartbeats.
    private final long electionTimeoutMs;

    /// @param ownAddress this node's advertised address. It is sent with every call, so that the
    ///   others learn the new address of a restarted node from its vote requests: the node cannot
    ///   register until the leader reaches it
    public RaftCalls(
            PeerChannels channels,
            PeerAddressRegistry addresses,
            RaftLink link,
            PeerGuardHeaders guard,
            @Nullable HostPort ownAddress,
            EventLoop streamLoop,
            Supplier<EntryAppender> localLog) {
        this.streamLoop = streamLoop;
        this.localLog = localLog;
        this.channels = channels;
        this.addresses = addresses;
        this.link = link;
        this.electionTimeoutMs = link.timeouts().electionMsMax();
        this.guard = guard;
        this.ownAddress = ownAddress;
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        var header = request.getServerRequest();
        var reply = start(RaftService.VOTE, request, header, guard.lastIndex(), electionTimeoutMs);
        try {
            return await(reply);
        } catch (IOException failed) {
            if (reply.state() == ListenableFuture.State.FAILED) {
                onFailure(header, reply.exceptionNow(), guard.lastIndex());
            }
            throw failed;
        }
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        return await(
                start(RaftService.ELECT, request, request.getServerRequest(), electionTimeoutMs));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        return await(
                start(
                        RaftService.SNAPSHOT,
                        request,
                        request.getServerRequest(),
                        SNAPSHOT_TIMEOUT_MS));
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
        return start(RaftService.APPEND, request, request.getServerRequest(), timeoutMs);
    }

    @Override
    public EventLoop streamLoop() {
        return streamLoop;
    }

    @Override
    public EventLoop observerLoop() {
        return channels.observerLoop();
    }

    @Override
    public void connect(RaftPeerId follower, QuorumStream stream, boolean isObserver) {
        try {
            var loop = isObserver ? observerLoop() : streamLoop;
            channels.connectQuorumFrames(addresses.of(follower), loop, stream);
        } catch (NoSuchElementException | IllegalStateException unreachable) {
            stream.onClosed(unreachable.toString());
        }
    }

    @Override
    public EntryAppender localLog() {
        return localLog.get();
    }

    private static RaftPeerId target(RaftRpcRequestProto request) {
        return RaftPeerId.valueOf(request.getReplyId());
    }

    private <Q, A> ListenableFuture<A> start(
            MethodDescriptor<Q, A> method, Q request, RaftRpcRequestProto header, long timeoutMs)
            throws IOException {
        var reply = start(method, request, header, PeerGuard.UNKNOWN_INDEX, timeoutMs);
        reply.addListener(
                () -> {
                    if (reply.state() == ListenableFuture.State.FAILED) {
                        onFailure(header, reply.exceptionNow(), PeerGuard.UNKNOWN_INDEX);
                    }
                },
                MoreExecutors.directExecutor());
        return reply;
    }

    private void onFailure(RaftRpcRequestProto header, Throwable failure, long lastIndex) {
        guard.onFailure(header, Status.trailersFromThrowable(failure), lastIndex);
    }

    private <Q, A> ListenableFuture<A> start(
            MethodDescriptor<Q, A> method,
            Q request,
            RaftRpcRequestProto header,
            long lastIndex,
            long timeoutMs)
            throws IOException {
        try {
            var peerChannel = channels.to(addresses.of(target(header)));
            // An election may be requested on the leader's behalf, whose headers these are not.
            var channel =
                    method.equals(RaftService.ELECT)
                            ? peerChannel
                            : ClientInterceptors.intercept(peerChannel, headers(header, lastIndex));
            var options =
                    CallOptions.DEFAULT
                            .withExecutor(MoreExecutors.directExecutor())
                            .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
            return ClientCalls.futureUnaryCall(channel.newCall(method, options), request);
        } catch (RuntimeException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private ClientInterceptor headers(RaftRpcRequestProto header, long lastIndex) {
        var headers = guard.forCall(header, lastIndex);
        if (ownAddress != null) {
            headers.put(RaftService.SENDER, ownAddress.toString());
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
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
}
