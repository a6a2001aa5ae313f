package io.moldau.broker.api.authz;

import io.moldau.broker.api.DelegatingHandler;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/// Authorizes a request and passes only its allowed parts to the wrapped handler.
final class AuthorizingHandler<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private final AuthorizationCheck<Q, S> check;
    private final Permissions permissions;
    private final Supplier<ClusterImage> image;

    AuthorizingHandler(
            RequestHandler<Q, S> handler,
            AuthorizationCheck<Q, S> check,
            Permissions permissions,
            Supplier<ClusterImage> image) {
        super(handler);
        this.check = check;
        this.permissions = permissions;
        this.image = image;
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        return check.apply(
                new AuthorizationContext<>(context, handler, permissions, image.get()),
                request,
                allowed -> handler.handle(context, allowed));
    }
}
