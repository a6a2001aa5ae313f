package io.moldau.broker.api.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.balancer.BalancerService;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.balancer.command.BalancerCodec;
import io.moldau.metadata.balancer.command.BalancerStatusCodec;
import io.moldau.proto.balancer.BalancerChange;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.balancer.BalancerResponse;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/// Serves a `BalancerRequest` of `balancer.proto`, which arrives in an Envelope request.
public record BalancerRequestHandler(BalancerService balancer, MetadataAccess metadata) {
    public CompletableFuture<BalancerResponse> handle(BalancerRequest request) {
        return switch (request.getKindCase()) {
            case DESCRIBE -> describe(request.getDescribe().getPreview());
            case DESCRIBE_IMPAIRMENTS -> CompletableFuture.completedFuture(impairments());
            case CHANGE -> change(request.getChange());
            case KIND_NOT_SET -> throw new IllegalArgumentException("the request has no kind");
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
}
