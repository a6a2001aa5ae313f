package io.moldau.broker.api.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `UnregisterBroker`, API key 64, version 0.
///
/// Removes a node's registration (KIP-500) and, unlike Kafka, its membership in the metadata
/// quorum. The node can rejoin only with an empty data directory. It stays in the replica lists of
/// its partitions until they are reassigned.
public record UnregisterBrokerHandler(MetadataAccess metadata, VoterChanges changes)
        implements RequestHandler<UnregisterBrokerRequestData, UnregisterBrokerResponseData> {
    @Override
    public CompletableFuture<UnregisterBrokerResponseData> handle(
            RequestContext context, UnregisterBrokerRequestData request) {
        int nodeId = request.brokerId();
        if (metadata.image().node(nodeId) == null) {
            return reject(
                    request,
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Node %s is not registered.".formatted(nodeId));
        }
        return changes.removeMember(nodeId)
                .thenCompose(result ->
                        result.error() == Errors.NONE
                                ? metadata.submit(new UnregisterNode(nodeId))
                                        .thenApply(outcome -> response(request, outcome))
                                : reject(request, result.error(), result.message()));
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
