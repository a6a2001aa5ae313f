package io.moldau.broker.api.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `AddRaftVoter`, API key 80, versions 0–1.
///
/// - v0: promotes an observer to a voter (KIP-853). The node must already have joined the cluster,
///   so its address is known and the address in the request is ignored
/// - v1: whether to wait for the change to commit; the handler always waits
public record AddRaftVoterHandler(MetadataAccess metadata, VoterChanges changes)
        implements RequestHandler<AddRaftVoterRequestData, AddRaftVoterResponseData> {
    @Override
    public CompletableFuture<AddRaftVoterResponseData> handle(
            RequestContext context, AddRaftVoterRequestData request) {
        var mismatch =
                VoterRequestIds.clusterIdMismatch(
                        request.clusterId(), metadata.image().clusterId());
        if (mismatch.isPresent()) {
            return reject(request, Errors.INCONSISTENT_CLUSTER_ID, mismatch.get());
        }
        return changes.addVoter(
                        request.voterId(), VoterRequestIds.directoryId(request.voterDirectoryId()))
                .thenApply(result -> errorResponse(request, result.error(), result.message()));
    }

    @Override
    public AddRaftVoterResponseData errorResponse(
            AddRaftVoterRequestData request, Errors error, String message) {
        return new AddRaftVoterResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
