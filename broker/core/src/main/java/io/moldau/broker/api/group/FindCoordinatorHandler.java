package io.moldau.broker.api.group;

import io.moldau.broker.api.CoordinatorTopic;
import io.moldau.broker.api.LeaderElectionWait;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.CoordinatorPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// `FindCoordinator`, API key 10, versions 0–6.
///
/// The coordinator of a group is the leader of the `__consumer_offsets` partition that the group id
/// hashes to. Transactional ids use `__transaction_state` in the same way. The returned address is
/// that of the listener that the client connected to.
///
/// - v1: the key type; error messages
/// - v3: flexible versions
/// - v4: batches of keys (KIP-699)
/// - v6: share groups (KIP-932)
///
/// Share consumers look up their group. The key type for Kafka's share coordinator, which only its
/// brokers use, is rejected with a non-retriable error.
public record FindCoordinatorHandler(
        MetadataAccess metadata,
        CoordinatorTopic groups,
        CoordinatorTopic transactions,
        NodeAddresses addresses)
        implements RequestHandler<FindCoordinatorRequestData, FindCoordinatorResponseData> {
    private static final short BATCH_VERSION = 4;
    private static final int NO_NODE = -1;

    @Override
    public CompletableFuture<FindCoordinatorResponseData> handle(
            RequestContext context, FindCoordinatorRequestData request) {
        boolean isGroup = request.keyType() == CoordinatorType.GROUP.id();
        if (!isGroup && request.keyType() != CoordinatorType.TRANSACTION.id()) {
            var rejection =
                    coordinatorError(
                            Errors.INVALID_REQUEST, unsupportedTypeMessage(request.keyType()));
            return CompletableFuture.completedFuture(response(context, request, _ -> rejection));
        }
        var topic = isGroup ? groups : transactions;
        return topic.ensureExists()
                .thenCombine(
                        LeaderElectionWait.await(
                                metadata,
                                context.connection(),
                                () -> Stream.ofNullable(metadata.image().topic(topic.name()))),
                        (error, _) -> error)
                .thenApply(error ->
                        response(
                                context,
                                request,
                                error == Errors.NONE
                                        ? id -> coordinator(context, isGroup, id)
                                        : _ -> coordinatorError(error, error.message())));
    }

    private static String unsupportedTypeMessage(byte keyType) {
        if (keyType == CoordinatorType.SHARE.id()) {
            return "There is no share coordinator: the metadata quorum stores the state of share"
                    + " groups.";
        }
        return "Unknown coordinator type " + keyType + ".";
    }

    private Coordinator coordinator(RequestContext context, boolean isGroup, String id) {
        var image = metadata.image();
        var found =
                isGroup
                        ? CoordinatorPartition.of(id, image)
                        : CoordinatorPartition.ofTransactions(id, image);
        var node =
                found.map(partition -> image.node(partition.node()))
                        .filter(leader -> !leader.fenced());
        if (node.isEmpty()) {
            return coordinatorError(
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "No coordinator is currently available for %s.".formatted(id));
        }
        return node.flatMap(leader -> addresses.of(leader, context))
                .map(address ->
                        new Coordinator()
                                .setErrorCode(Errors.NONE.code())
                                .setErrorMessage("")
                                .setNodeId(node.get().id())
                                .setHost(address.host())
                                .setPort(address.port()))
                .orElseGet(() ->
                        coordinatorError(
                                Errors.COORDINATOR_NOT_AVAILABLE,
                                "The coordinator has no listener " + context.listener() + "."));
    }

    private static Coordinator coordinatorError(Errors error, String message) {
        return new Coordinator()
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setNodeId(NO_NODE)
                .setHost("")
                .setPort(NO_NODE);
    }

    private static FindCoordinatorResponseData response(
            RequestContext context,
            FindCoordinatorRequestData request,
            Function<String, Coordinator> finder) {
        return context.apiVersion() >= BATCH_VERSION
                ? batched(request.coordinatorKeys(), finder)
                : single(finder.apply(request.key()));
    }

    private static FindCoordinatorResponseData single(Coordinator found) {
        return new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(
                        found.errorCode() == Errors.NONE.code()
                                ? Errors.NONE.message()
                                : found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port());
    }

    private static FindCoordinatorResponseData batched(
            List<String> keys, Function<String, Coordinator> finder) {
        return new FindCoordinatorResponseData()
                .setCoordinators(
                        keys.stream()
                                .map(key -> finder.apply(key).duplicate().setKey(key))
                                .toList());
    }

    @Override
    public FindCoordinatorResponseData errorResponse(
            FindCoordinatorRequestData request, Errors error, String message) {
        var rejection = coordinatorError(error, message);
        return request.coordinatorKeys().isEmpty()
                ? single(rejection)
                : batched(request.coordinatorKeys(), _ -> rejection);
    }
}
