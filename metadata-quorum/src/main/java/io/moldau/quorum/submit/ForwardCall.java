package io.moldau.quorum.submit;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.proto.quorum.AppendRequest;
import io.moldau.proto.quorum.AppendResponse;
import io.moldau.proto.quorum.ForwardGrpc;
import io.moldau.quorum.common.QuorumUnavailableException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Forwards batches in a gRPC call while the leader has no `QuorumStream` to this node, because
/// this node is catching up.
public final class ForwardCall
        implements ForwardingAppender.Connection, StreamObserver<AppendResponse> {
    private final ForwardingAppender appender;
    private final String clusterId;
    private final StreamObserver<AppendRequest> requests;

    public ForwardCall(ForwardingAppender appender, Channel channel, String clusterId) {
        this.appender = appender;
        this.clusterId = clusterId;
        // Handling a response only sends queued entries, so it can run on the event loop.
        this.requests = ForwardGrpc.newStub(channel).withExecutor(Runnable::run).append(this);
    }

    @Override
    public void forward(long number, ByteString batch, boolean isUrgent) {
        requests.onNext(
                AppendRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setCorrelationId(number)
                        .setRespondOnlyOnFailure(true)
                        .setEntry(UnsafeByteOperations.unsafeWrap(batch.asReadOnlyByteBuffer()))
                        .build());
    }

    @Override
    public void close() {
        requests.onError(new QuorumUnavailableException("the leader has changed"));
    }

    @Override
    public void onNext(AppendResponse reply) {
        appender.onFailed(reply.getCorrelationId(), reply.getFailure());
    }

    @Override
    public void onError(Throwable error) {
        appender.end();
    }

    @Override
    public void onCompleted() {
        appender.end();
    }
}
