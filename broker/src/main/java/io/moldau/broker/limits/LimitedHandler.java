package io.moldau.broker.limits;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A handler that responds with an error if [RequestAdmission] rejects the request.
record LimitedHandler<Q extends ApiMessage, S extends ApiMessage>(
        RequestHandler<Q, S> handler, RequestAdmission admission) implements RequestHandler<Q, S> {
    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        var checked = admission.check(request);
        return checked.isDone()
                ? handle(context, request, checked.join())
                : checked.thenComposeAsync(
                        rejection -> handle(context, request, rejection),
                        context.connection().eventLoop());
    }

    private CompletableFuture<S> handle(
            RequestContext context, Q request, Outcome.@Nullable Rejected rejection) {
        return rejection == null
                ? handler.handle(context, request)
                : CompletableFuture.completedFuture(
                        handler.errorResponse(request, rejection.error(), rejection.message()));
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
    public boolean isAdvertised() {
        return handler.isAdvertised();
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
