package io.moldau.broker.api;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Closes the connection instead of handling a request while the node cannot apply metadata. The
/// response would be stale or would never come, and every client retries on another node after a
/// disconnection.
public final class StaleMetadataGate<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    /// The requests that the clients of the node's remaining partitions need.
    private static final Set<ApiKeys> ALWAYS_SERVED =
            EnumSet.of(
                    ApiKeys.API_VERSIONS,
                    ApiKeys.SASL_HANDSHAKE,
                    ApiKeys.SASL_AUTHENTICATE,
                    ApiKeys.PRODUCE,
                    ApiKeys.FETCH,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                    ApiKeys.PUSH_TELEMETRY);

    private final BooleanSupplier isStale;

    private StaleMetadataGate(RequestHandler<Q, S> handler, BooleanSupplier isStale) {
        super(handler);
        this.isStale = isStale;
    }

    public static RequestRouter wrap(RequestRouter router, BooleanSupplier isStale) {
        return new RequestRouter(
                router.handlers().stream()
                        .<RequestHandler<?, ?>>map(handler ->
                                ALWAYS_SERVED.contains(handler.key())
                                        ? handler
                                        : new StaleMetadataGate<>(handler, isStale))
                        .toList());
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        return isStale.getAsBoolean()
                ? CompletableFuture.completedFuture(null)
                : handler.handle(context, request);
    }
}
