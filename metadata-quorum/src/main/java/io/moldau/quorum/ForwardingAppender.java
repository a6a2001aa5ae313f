package io.moldau.quorum;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.proto.quorum.AppendRequest;
import io.moldau.proto.quorum.AppendResponse;
import io.moldau.proto.quorum.ForwardGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;

/// Forwards entries to the leader over one stream. When the stream ends, the outcome of all
/// in-flight entries is unknown.
final class ForwardingAppender implements EntryAppender, StreamObserver<AppendResponse> {
    private final RaftPeerId leader;
    private final String clusterId;
    private final StreamObserver<AppendRequest> requests;
    private final Map<Long, CompletableFuture<Long>> inFlight = new HashMap<>();
    private long lastNumber;
    private boolean ended;

    ForwardingAppender(RaftPeerId leader, Channel channel, String clusterId) {
        this.leader = leader;
        this.clusterId = clusterId;
        // Handling a response only sends queued entries, so it can run on the event loop.
        this.requests = ForwardGrpc.newStub(channel).withExecutor(Runnable::run).append(this);
    }

    synchronized boolean isOpenTo(RaftPeerId peer) {
        return !ended && leader.equals(peer);
    }

    @Override
    public CompletableFuture<Long> append(Message entry) {
        var future = new CompletableFuture<Long>();
        synchronized (this) {
            if (ended) {
                return CompletableFuture.failedFuture(connectionLost());
            }
            long number = ++lastNumber;
            inFlight.put(number, future);
            var _ = future.whenComplete((_, _) -> removeInFlight(number));
            requests.onNext(
                    AppendRequest.newBuilder()
                            .setClusterId(clusterId)
                            .setCorrelationId(lastNumber)
                            .setRespondOnlyOnFailure(true)
                            .setEntry(
                                    UnsafeByteOperations.unsafeWrap(
                                            entry.getContent().asReadOnlyByteBuffer()))
                            .build());
        }
        return future;
    }

    private synchronized void removeInFlight(long number) {
        inFlight.remove(number);
    }

    @Override
    public void onNext(AppendResponse reply) {
        CompletableFuture<Long> future;
        synchronized (this) {
            future = inFlight.remove(reply.getCorrelationId());
        }
        if (future == null) {
            return;
        }
        if (reply.getFailure().isEmpty()) {
            future.complete(reply.getIndex());
        } else {
            future.completeExceptionally(new QuorumUnavailableException(reply.getFailure()));
        }
    }

    @Override
    public void onError(Throwable error) {
        end();
    }

    @Override
    public void onCompleted() {
        end();
    }

    private void end() {
        List<CompletableFuture<Long>> pending;
        synchronized (this) {
            ended = true;
            pending = List.copyOf(inFlight.values());
            inFlight.clear();
        }
        pending.forEach(future -> future.completeExceptionally(connectionLost()));
    }

    private QuorumUnavailableException connectionLost() {
        return new QuorumUnavailableException(
                "lost the connection to the metadata quorum leader %s".formatted(leader));
    }

    void close() {
        synchronized (this) {
            if (!ended) {
                ended = true;
                requests.onError(new QuorumUnavailableException("the leader has changed"));
            }
        }
        end();
    }
}
