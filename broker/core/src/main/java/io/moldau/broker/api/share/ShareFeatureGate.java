package io.moldau.broker.api.share;

import io.moldau.broker.api.DelegatingHandler;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataStore;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Rejects a share group request until the cluster has finalized the feature level that adds them.
final class ShareFeatureGate<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private final MetadataStore store;

    ShareFeatureGate(RequestHandler<Q, S> handler, MetadataStore store) {
        super(handler);
        this.store = store;
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        var image = store.image();
        if (image.supports(FeatureLevel.SHARE_GROUPS)) {
            return handler.handle(context, request);
        }
        return CompletableFuture.completedFuture(
                image.isAboutToReach(FeatureLevel.SHARE_GROUPS)
                        ? errorResponse(
                                request,
                                Errors.COORDINATOR_LOAD_IN_PROGRESS,
                                "The cluster is starting.")
                        : errorResponse(
                                request,
                                Errors.UNSUPPORTED_VERSION,
                                "Share groups are not available until the cluster upgrade is finalized: see 'moldau cluster upgrade finalize'."));
    }
}
