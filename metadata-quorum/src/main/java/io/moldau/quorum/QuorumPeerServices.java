package io.moldau.quorum;

import io.grpc.stub.StreamObserver;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.proto.quorum.AppendRequest;
import io.moldau.proto.quorum.AppendResponse;
import io.moldau.proto.quorum.ForwardGrpc;
import io.moldau.proto.quorum.MembersGrpc;
import io.moldau.proto.quorum.ProgressGrpc;
import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.PeerGuard;
import io.moldau.quorum.progress.ProgressMonitor;
import io.moldau.quorum.progress.ProgressService;
import io.moldau.quorum.progress.VoterProgress;
import io.moldau.quorum.replication.ObserverFeed;
import io.moldau.quorum.replication.PeerGuardHeaders;
import io.moldau.quorum.replication.RaftCalls;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftService;
import io.moldau.quorum.submit.EntryAppender;
import io.moldau.quorum.submit.ForwardCall;
import io.moldau.quorum.submit.ForwardingAppender;
import io.moldau.quorum.submit.SubmissionBatch;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// The quorum's gRPC services and clients. All use of gRPC starts here, so that a single node does
/// not load it.
final class QuorumPeerServices {
    private final PeerChannels channels;
    private final PeerAddressRegistry addresses;
    private final String clusterId;
    private final Supplier<EntryAppender> local;
    private final ObserverFeed observers;
    private @Nullable ForwardingAppender onStream;
    private @Nullable ForwardingAppender onCall;
    private boolean closed;

    /// @param local appends to this node's log; it rejects entries if this node is not the leader
    /// @param status this node's view of the quorum; empty while Ratis is not running
    QuorumPeerServices(
            PeerServer server,
            PeerChannels channels,
            PeerAddressRegistry addresses,
            RaftLink link,
            PeerGuard guard,
            String clusterId,
            @Nullable HostPort ownAddress,
            Supplier<EntryAppender> local,
            Supplier<Optional<QuorumStatus>> status,
            ProgressMonitor progress) {
        this.channels = channels;
        this.addresses = addresses;
        this.clusterId = clusterId;
        this.local = local;
        this.observers = link.observers();
        var guardHeaders = new PeerGuardHeaders(guard, link);
        link.open(
                new RaftCalls(
                        channels,
                        addresses,
                        link,
                        guardHeaders,
                        ownAddress,
                        server.eventLoop(),
                        local));
        var raft = new RaftService(addresses, link, guardHeaders);
        server.serveOnPlatformThreads(raft.unaryCalls());
        server.serveQuorumFrames(
                RaftService.SERVICE,
                () -> new AppendReceiver(server.eventLoop(), link, this::onLeaderStream).stream());
        server.serveOnEventLoop(new ForwardService().bindService());
        server.serve(
                MembersGrpc.SERVICE_NAME,
                () -> new QuorumStatusService(clusterId, status).bindService());
        server.serve(
                ProgressGrpc.SERVICE_NAME,
                () -> new ProgressService(clusterId, progress).bindService());
    }

    CompletableFuture<QuorumStatus> fetchStatus(RaftPeerId leader) {
        return QuorumStatusService.fetch(channels.to(addresses.of(leader)), clusterId);
    }

    CompletableFuture<VoterProgress> fetchProgress(RaftPeerId voter) {
        try {
            return ProgressService.fetch(channels.to(addresses.of(voter)), clusterId);
        } catch (NoSuchElementException | IllegalStateException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
    }

    private void onLeaderStream(ForwardingAppender opened) {
        ForwardingAppender replaced;
        synchronized (this) {
            replaced = onStream;
            onStream = opened;
        }
        close(replaced);
    }

    /// Fails the entries in flight to another node, so that they are resent. That node may never
    /// respond.
    void stopForwarding() {
        ForwardingAppender stream;
        ForwardingAppender call;
        synchronized (this) {
            stream = onStream;
            call = onCall;
            onStream = null;
            onCall = null;
        }
        close(stream);
        close(call);
    }

    /// Returns an appender that forwards to `leader`, and closes those for a previous leader.
    synchronized @Nullable EntryAppender appenderTo(RaftPeerId leader) {
        onStream = retainIfOpenTo(leader, onStream);
        onCall = retainIfOpenTo(leader, onCall);
        if (closed) {
            return null;
        }
        if (onStream != null) {
            return onStream;
        }
        if (onCall == null) {
            try {
                var channel = channels.to(addresses.of(leader));
                onCall =
                        new ForwardingAppender(
                                leader, appender -> new ForwardCall(appender, channel, clusterId));
            } catch (RuntimeException unreachable) {
                return null; // The leader's address is unknown, or this node is stopping.
            }
        }
        return onCall;
    }

    private static @Nullable ForwardingAppender retainIfOpenTo(
            RaftPeerId leader, @Nullable ForwardingAppender appender) {
        if (appender != null && appender.isOpenTo(leader)) {
            return appender;
        }
        close(appender);
        return null;
    }

    private static void close(@Nullable ForwardingAppender appender) {
        if (appender != null) {
            appender.close();
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        stopForwarding();
    }

    /// Appends entries that other nodes forward to this one. It runs on the event loop, which is
    /// safe because passing an entry to the log cache, the log writer and the followers does not
    /// block.
    private final class ForwardService extends ForwardGrpc.ForwardImplBase {
        @Override
        public StreamObserver<AppendRequest> append(StreamObserver<AppendResponse> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(AppendRequest request) {
                    appendForwarded(request, replies);
                }

                @Override
                public void onError(Throwable error) {
                    // The sender's entries may still commit. It learns that when it applies the
                    // log.
                }

                @Override
                public void onCompleted() {
                    synchronized (replies) {
                        replies.onCompleted();
                    }
                }
            };
        }
    }

    private void appendForwarded(AppendRequest request, StreamObserver<AppendResponse> replies) {
        if (!request.getClusterId().equals(clusterId)) {
            reject(
                    request,
                    "cluster id mismatch: this node belongs to cluster " + clusterId,
                    replies);
            return;
        }
        var entry = UnsafeByteOperations.unsafeWrap(request.getEntry().asReadOnlyByteBuffer());
        if (entry.size() < SubmissionBatch.HEADER_BYTES) {
            reject(request, "the entry is truncated", replies);
            return;
        }
        var _ =
                local.get()
                        .append(Message.valueOf(entry))
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                reject(request, failure.toString(), replies);
                                return;
                            }
                            // The sender is unknown, and its stream may have opened meanwhile.
                            observers.sendToAll();
                        });
    }

    private static void reject(
            AppendRequest request, String failure, StreamObserver<AppendResponse> replies) {
        var reply =
                AppendResponse.newBuilder()
                        .setCorrelationId(request.getCorrelationId())
                        .setFailure(failure)
                        .build();
        synchronized (replies) {
            try {
                replies.onNext(reply);
            } catch (RuntimeException streamClosed) {
                // The sender has seen the stream end and will retry.
                return;
            }
        }
    }
}
