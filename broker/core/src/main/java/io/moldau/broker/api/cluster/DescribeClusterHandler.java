package io.moldau.broker.api.cluster;

import io.moldau.broker.api.AuthorizedOperations;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReachableNodes;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeCluster`, API key 60, versions 0–2.
///
/// - v1: the endpoint type (KIP-919); all Moldau endpoints are broker endpoints
/// - v2: fenced brokers on request (KIP-1073). A fenced broker whose address is unknown is listed
///   with an empty host, since it is unreachable anyway
public record DescribeClusterHandler(MetadataAccess metadata, NodeAddresses addresses)
        implements RequestHandler<DescribeClusterRequestData, DescribeClusterResponseData> {
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    @Override
    public CompletableFuture<DescribeClusterResponseData> handle(
            RequestContext context, DescribeClusterRequestData request) {
        return CompletableFuture.completedFuture(
                switch (request.endpointType()) {
                    case BROKERS -> describe(context, request);
                    case CONTROLLERS ->
                            errorResponse(
                                    request,
                                    Errors.MISMATCHED_ENDPOINT_TYPE,
                                    "This is a broker endpoint; this cluster has no separate"
                                            + " controller endpoints.");
                    default ->
                            errorResponse(
                                    request,
                                    Errors.UNSUPPORTED_ENDPOINT_TYPE,
                                    "Unsupported endpoint type %s."
                                            .formatted(request.endpointType()));
                });
    }

    private DescribeClusterResponseData describe(
            RequestContext context, DescribeClusterRequestData request) {
        var image = metadata.image();
        var nodes = new ReachableNodes(image, addresses, context);
        var response =
                new DescribeClusterResponseData()
                        .setClusterId(image.clusterId())
                        .setControllerId(nodes.controllerId());
        for (var node : nodes.inOrder()) {
            response.brokers()
                    .add(
                            new DescribeClusterBroker()
                                    .setBrokerId(node.image().id())
                                    .setHost(node.address().host())
                                    .setPort(node.address().port())
                                    .setRack(node.image().rack()));
        }
        if (request.includeFencedBrokers()) {
            addFenced(image, context, response);
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
        }
        return response;
    }

    private void addFenced(
            ClusterImage image, RequestContext context, DescribeClusterResponseData response) {
        for (var node : image.brokers()) {
            if (node.fenced()) {
                var address = addresses.of(node, context).orElse(new NodeAddresses.Address("", -1));
                response.brokers()
                        .add(
                                new DescribeClusterBroker()
                                        .setBrokerId(node.id())
                                        .setHost(address.host())
                                        .setPort(address.port())
                                        .setRack(node.rack())
                                        .setIsFenced(true));
            }
        }
    }

    @Override
    public DescribeClusterResponseData errorResponse(
            DescribeClusterRequestData request, Errors error, String message) {
        return new DescribeClusterResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
