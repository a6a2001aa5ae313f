package io.moldau.broker.api.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.cluster.VoterChanges.Result;
import io.moldau.broker.config.RetentionDefaults;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `UnregisterBroker`, API key 64, version 0.
///
/// Removes a node's registration (KIP-500) and, unlike Kafka, its membership in the metadata
/// quorum. The node can rejoin only with new metadata. It stays in the replica lists of its
/// partitions until they are reassigned. A member that was stopped before it registered is removed
/// too.
public record UnregisterBrokerHandler(MetadataAccess metadata, VoterChanges changes)
        implements RequestHandler<UnregisterBrokerRequestData, UnregisterBrokerResponseData> {
    private static final int ATTEMPTS = 3;

    @Override
    public CompletableFuture<UnregisterBrokerResponseData> handle(
            RequestContext context, UnregisterBrokerRequestData request) {
        int nodeId = request.brokerId();
        if (metadata.image().node(nodeId) == null) {
            return removeUnregistered(request);
        }
        var rejection = RetentionDefaults.removalRejection(nodeId, metadata.image());
        if (rejection.isPresent()) {
            return reject(request, Errors.INVALID_REQUEST, rejection.get());
        }
        return removeMember(nodeId, ATTEMPTS)
                .thenCompose(result ->
                        result.error() == Errors.NONE
                                ? metadata.submit(new UnregisterNode(nodeId))
                                        .thenApply(outcome -> response(request, outcome))
                                : reject(request, result.error(), result.message()));
    }

    private CompletableFuture<UnregisterBrokerResponseData> removeUnregistered(
            UnregisterBrokerRequestData request) {
        int nodeId = request.brokerId();
        if (!changes.isMember(nodeId)) {
            return reject(
                    request,
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Node %s is not registered.".formatted(nodeId));
        }
        return removeMember(nodeId, ATTEMPTS)
                .thenApply(result ->
                        result.error() == Errors.NONE
                                ? new UnregisterBrokerResponseData()
                                : errorResponse(request, result.error(), result.message()));
    }

    /// The removed node may have been the controller until a moment ago. Kafka's admin client
    /// retries this request only after `REQUEST_TIMED_OUT`, so `NOT_CONTROLLER` is never returned.
    private CompletableFuture<Result> removeMember(int nodeId, int attempts) {
        return changes.removeMember(nodeId)
                .thenCompose(result -> {
                    if (result.error() == Errors.NOT_CONTROLLER && attempts > 1) {
                        // The barrier completes once a leader commits.
                        return metadata.barrier()
                                .thenCompose(_ -> removeMember(nodeId, attempts - 1));
                    }
                    return CompletableFuture.completedFuture(
                            switch (result.error()) {
                                case NOT_CONTROLLER ->
                                        new Result(Errors.REQUEST_TIMED_OUT, result.message());
                                // The leader has already removed it.
                                case VOTER_NOT_FOUND -> new Result(Errors.NONE, "");
                                default -> result;
                            });
                });
    }

    private UnregisterBrokerResponseData response(
            UnregisterBrokerRequestData request, Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, var message)
                ? errorResponse(request, error, message)
                : new UnregisterBrokerResponseData();
    }

    @Override
    public UnregisterBrokerResponseData errorResponse(
            UnregisterBrokerRequestData request, Errors error, String message) {
        return new UnregisterBrokerResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
