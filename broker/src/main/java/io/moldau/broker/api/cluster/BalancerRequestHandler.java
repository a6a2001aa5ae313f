package io.moldau.broker.api.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.balancer.BalancerService;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.BalancerCodec;
import io.moldau.metadata.codec.BalancerStatusCodec;
import io.moldau.proto.balancer.BalancerChange;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.balancer.BalancerResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `Envelope`, API key 58, version 0, as the carrier of a `BalancerRequest` of `balancer.proto`.
/// Any other payload is passed to the [LinkRequestHandler].
public final class BalancerRequestHandler
        implements RequestHandler<EnvelopeRequestData, EnvelopeResponseData> {
    private final BalancerService balancer;
    private final MetadataAccess metadata;
    private final LinkRequestHandler links;

    public BalancerRequestHandler(
            BalancerService balancer, MetadataAccess metadata, LinkRequestHandler links) {
        this.balancer = balancer;
        this.metadata = metadata;
        this.links = links;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.ENVELOPE;
    }

    @Override
    public boolean isAdvertised() {
        return false;
    }

    @Override
    public boolean keepsRequestBuffer() {
        return links.keepsRequestBuffer();
    }

    @Override
    public CompletableFuture<EnvelopeResponseData> handle(
            RequestContext context, EnvelopeRequestData envelope) {
        BalancerRequest request;
        try {
            request = BalancerRequest.parseFrom(envelope.requestData().duplicate());
        } catch (InvalidProtocolBufferException _) {
            return CompletableFuture.completedFuture(
                    errorResponse(envelope, Errors.INVALID_REQUEST, ""));
        }
        return switch (request.getKindCase()) {
            case DESCRIBE -> wrap(describe(request.getDescribe().getPreview()));
            case DESCRIBE_IMPAIRMENTS -> wrap(CompletableFuture.completedFuture(impairments()));
            case CHANGE -> wrap(change(request.getChange()));
            case KIND_NOT_SET -> links.handle(context, envelope);
        };
    }

    private CompletableFuture<BalancerResponse> describe(boolean preview) {
        return balancer.describe(preview)
                .thenApply(status ->
                        BalancerResponse.newBuilder()
                                .setStatus(BalancerStatusCodec.encode(status))
                                .build())
                .exceptionally(_ ->
                        error(
                                "The controller is not available; see 'moldau cluster quorum'.",
                                true));
    }

    private BalancerResponse impairments() {
        var response = BalancerResponse.newBuilder();
        for (var node : metadata.image().nodes().values()) {
            for (var text : node.describeImpairments()) {
                response.addImpairmentsBuilder().setNodeId(node.id()).setText(text);
            }
        }
        return response.build();
    }

    private CompletableFuture<BalancerResponse> change(BalancerChange change) {
        BalancerCommand command;
        try {
            command = BalancerCodec.decode(change);
        } catch (IllegalArgumentException _) {
            return CompletableFuture.completedFuture(
                    error("This node does not support the request.", false));
        }
        if (command instanceof BalancerCommand.MoveReplicas) {
            return CompletableFuture.completedFuture(
                    error("Only the balancer starts its own moves.", false));
        }
        return metadata.submitAndPropagate(new ChangeBalancer(command))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var error, var message)
                                ? error(message, isRetriable(error))
                                : BalancerResponse.getDefaultInstance());
    }

    private static boolean isRetriable(Errors error) {
        return error.exception() instanceof RetriableException
                && !(error.exception() instanceof InvalidMetadataException);
    }

    private static BalancerResponse error(String message, boolean retriable) {
        return BalancerResponse.newBuilder().setError(message).setRetriable(retriable).build();
    }

    private static CompletableFuture<EnvelopeResponseData> wrap(
            CompletableFuture<BalancerResponse> pending) {
        return pending.thenApply(response ->
                new EnvelopeResponseData()
                        .setResponseData(ByteBuffer.wrap(response.toByteArray())));
    }

    @Override
    public EnvelopeResponseData errorResponse(
            EnvelopeRequestData request, Errors error, String message) {
        return links.errorResponse(request, error, message);
    }
}
