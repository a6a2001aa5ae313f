package io.moldau.broker.api;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MinimumLevel;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.balancer.BalancerRequest;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.NullMarked;

/// Below the [MinimumLevel], serves only the requests with which an operator inspects the cluster
/// and removes a lost node. Any other request closes the connection, and its client retries.
@NullMarked
public final class MinimumLevelGate<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private static final Set<ApiKeys> ALWAYS_SERVED =
            EnumSet.of(
                    ApiKeys.API_VERSIONS,
                    ApiKeys.SASL_HANDSHAKE,
                    ApiKeys.SASL_AUTHENTICATE,
                    ApiKeys.DESCRIBE_CLUSTER,
                    ApiKeys.DESCRIBE_LOG_DIRS,
                    ApiKeys.DESCRIBE_QUORUM,
                    ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                    ApiKeys.ADD_RAFT_VOTER,
                    ApiKeys.REMOVE_RAFT_VOTER,
                    ApiKeys.UNREGISTER_BROKER,
                    ApiKeys.UPDATE_FEATURES);

    private final Supplier<ClusterImage> image;

    private MinimumLevelGate(RequestHandler<Q, S> handler, Supplier<ClusterImage> image) {
        super(handler);
        this.image = image;
    }

    /// Returns `router` itself if the cluster has the minimum level, which it never leaves.
    public static RequestRouter wrap(RequestRouter router, Supplier<ClusterImage> image) {
        if (MinimumLevel.isReached(image.get())) {
            return router;
        }
        return new RequestRouter(
                router.handlers().stream()
                        .<RequestHandler<?, ?>>map(handler ->
                                ALWAYS_SERVED.contains(handler.key())
                                        ? handler
                                        : new MinimumLevelGate<>(handler, image))
                        .toList());
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        if (MinimumLevel.isReached(image.get())) {
            return handler.handle(context, request);
        }
        if (request instanceof MetadataRequestData metadata) {
            metadata.setAllowAutoTopicCreation(false);
            return handler.handle(context, request);
        }
        return request instanceof EnvelopeRequestData envelope && isServed(envelope)
                ? handler.handle(context, request)
                : CompletableFuture.completedFuture(null);
    }

    /// A page request reads a diagnostic page, or reaches the admin API, which rejects it with the
    /// reason.
    private static boolean isServed(EnvelopeRequestData envelope) {
        var request = EnvelopePayload.of(envelope).request();
        return request instanceof PageRequest
                || (request instanceof BalancerRequest balancer && !balancer.hasChange());
    }
}
