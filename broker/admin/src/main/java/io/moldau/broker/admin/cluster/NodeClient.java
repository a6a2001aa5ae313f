package io.moldau.broker.admin.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.api.Actor;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.authz.ClientPermissions;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.proto.admin.AdminNodesGrpc;
import io.moldau.proto.admin.ForwardRequest;
import io.moldau.proto.admin.Payload;
import io.moldau.proto.admin.QueryRequest;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// Sends Kafka requests and [NodeQuery]s to any node, including this one. A future fails with an
/// [ApiException] if the node is unavailable. Thread-safe.
public final class NodeClient {
    private static final long READ_TIMEOUT_MS = 5_000;

    /// Below the time within which the HTTP server must respond.
    private static final long WRITE_TIMEOUT_MS = 25_000;

    private static final Set<ApiKeys> READS =
            Set.of(
                    ApiKeys.FETCH,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.DESCRIBE_PRODUCERS,
                    ApiKeys.DESCRIBE_GROUPS,
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    ApiKeys.SHARE_GROUP_DESCRIBE,
                    ApiKeys.STREAMS_GROUP_DESCRIBE);

    private final LocalNode local;
    private final MetadataStore store;
    private final Function<HostPort, Optional<Channel>> channels;

    /// @param channels returns empty while the inter-node port is not open; may block
    public NodeClient(
            LocalNode local, MetadataStore store, Function<HostPort, Optional<Channel>> channels) {
        this.local = local;
        this.store = store;
        this.channels = channels;
    }

    /// Returns a client for which all other nodes are unreachable.
    public NodeClient thisNodeOnly() {
        return new NodeClient(local, store, _ -> Optional.empty());
    }

    public int localNodeId() {
        return local.id();
    }

    public Auditor auditor() {
        return local.requests().auditor();
    }

    public ClusterImage image() {
        return store.image();
    }

    public CommittedOffsets offsets() {
        return store.offsets();
    }

    /// Waits briefly until this node's metadata includes a change that another node made, so that
    /// the user's next request shows it.
    public void catchUp() {
        catchUp(READ_TIMEOUT_MS);
    }

    public void catchUp(long timeoutMs) {
        store.barrier()
                .handle((_, _) -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                .join();
    }

    /// Completes once this node's metadata includes every acknowledged change.
    public CompletableFuture<?> barrier() {
        return store.barrier();
    }

    CompletableFuture<Outcome> submit(MetadataCommand command) {
        return store.submit(command).orTimeout(WRITE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    ClientPermissions permissions(Caller caller, ApiKeys key, String auditName) {
        return local.requests().permissions(caller, key, auditName);
    }

    CompletableFuture<ApiMessage> send(
            int nodeId, Caller caller, ApiMessage request, short version) {
        var key = ApiKeys.forId(request.apiKey());
        long timeoutMs = READS.contains(key) ? READ_TIMEOUT_MS : WRITE_TIMEOUT_MS;
        if (nodeId == local.id()) {
            return local.requests()
                    .handle(caller, request, version)
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
        }
        var forwarded =
                ForwardRequest.newBuilder()
                        .setClusterId(image().clusterId())
                        .setPrincipalType(caller.principal().getPrincipalType())
                        .setPrincipalName(caller.principal().getName())
                        .setTokenAuthenticated(caller.principal().tokenAuthenticated())
                        .setListener(caller.listener())
                        .setClientAddress(
                                ByteString.copyFrom(caller.address().getAddress().getAddress()))
                        .setClientPort(caller.address().getPort())
                        .setApiKey(key.id)
                        .setApiVersion(version)
                        .setBody(
                                UnsafeByteOperations.unsafeWrap(
                                        MessageUtil.toByteBufferAccessor(request, version)
                                                .buffer()));
        if (caller.channel() == Actor.Channel.KAFKA) {
            forwarded.setClientId(caller.clientId());
        } else {
            forwarded.setHttpClientId(caller.clientId());
        }
        return call(nodeId, timeoutMs, stub -> stub.forward(forwarded.build()))
                .thenApply(body -> {
                    var response = key.messageType.newResponse();
                    response.read(new ByteBufferAccessor(ByteBuffer.wrap(body)), version);
                    return response;
                });
    }

    public <A, R> CompletableFuture<R> query(int nodeId, NodeQuery<A, R> query, A argument) {
        if (nodeId == local.id()) {
            return CompletableFuture.supplyAsync(
                            () -> local.query(query, argument), Futures.BACKGROUND_EXECUTOR)
                    .orTimeout(READ_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        var request =
                QueryRequest.newBuilder()
                        .setClusterId(image().clusterId())
                        .setName(query.name())
                        .setArgument(
                                ByteString.copyFromUtf8(
                                        JsonWriter.write(query.argument(), argument)))
                        .build();
        return call(nodeId, READ_TIMEOUT_MS, stub -> stub.query(request))
                .thenApply(query::readResult);
    }

    /// Sends a query to several nodes concurrently and waits for all of them.
    public <A, R> NodeResults<R> queryAll(
            Collection<Integer> nodeIds, NodeQuery<A, R> query, A argument) {
        return NodeResults.collect(nodeIds, nodeId -> query(nodeId, query, argument));
    }

    private CompletableFuture<byte[]> call(
            int nodeId,
            long timeoutMs,
            Function<AdminNodesGrpc.AdminNodesBlockingStub, Payload> method) {
        return CompletableFuture.supplyAsync(
                () -> {
                    var stub =
                            AdminNodesGrpc.newBlockingStub(channelTo(nodeId))
                                    .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
                    try {
                        return method.apply(stub).getBody().toByteArray();
                    } catch (StatusRuntimeException failure) {
                        throw unavailable(nodeId, describe(failure.getStatus()));
                    }
                },
                Futures.BACKGROUND_EXECUTOR);
    }

    private Channel channelTo(int nodeId) {
        var node = image().node(nodeId);
        if (node == null) {
            throw ApiException.of(
                    Errors.BROKER_ID_NOT_REGISTERED, "There is no node %s.".formatted(nodeId));
        }
        if (node.fenced()) {
            throw unavailable(nodeId, "is offline");
        }
        return Optional.ofNullable(node.clusterAddress())
                .flatMap(channels)
                .orElseThrow(() -> unavailable(nodeId, "is unreachable"));
    }

    private static String describe(Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "did not respond in time";
            case UNIMPLEMENTED -> "is starting";
            case RESOURCE_EXHAUSTED -> "has a response that is too large to send to another node";
            case UNKNOWN -> "failed to handle the request; see its log";
            default -> "is unreachable";
        };
    }

    private static ApiException unavailable(int nodeId, String reason) {
        return ApiException.of(
                Errors.BROKER_NOT_AVAILABLE, "Node %s %s.".formatted(nodeId, reason));
    }
}
