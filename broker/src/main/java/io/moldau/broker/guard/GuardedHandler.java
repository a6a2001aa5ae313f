package io.moldau.broker.guard;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Authorizes a request and passes only its allowed parts to the wrapped handler.
final class GuardedHandler<Q extends ApiMessage, S extends ApiMessage>
        implements RequestHandler<Q, S> {
    private final RequestHandler<Q, S> handler;
    private final Check<Q, S> check;
    private final Permissions permissions;
    private final Supplier<ClusterImage> image;

    GuardedHandler(
            RequestHandler<Q, S> handler,
            Check<Q, S> check,
            Permissions permissions,
            Supplier<ClusterImage> image) {
        this.handler = handler;
        this.check = check;
        this.permissions = permissions;
        this.image = image;
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        return check.apply(
                new Call<>(context, handler, permissions, image.get()),
                request,
                rest -> handler.handle(context, rest));
    }

    @Override
    public S errorResponse(Q request, Errors error, String message) {
        return handler.errorResponse(request, error, message);
    }

    @Override
    public ApiKeys key() {
        return handler.key();
    }

    @Override
    public short minVersion() {
        return handler.minVersion();
    }

    @Override
    public short maxVersion() {
        return handler.maxVersion();
    }

    @Override
    public boolean keepsRequestBuffer() {
        return handler.keepsRequestBuffer();
    }

    @Override
    public boolean pipelines() {
        return handler.pipelines();
    }
}
