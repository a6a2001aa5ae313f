package io.moldau.broker.limits;

import io.moldau.broker.api.DelegatingHandler;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A handler that responds with an error if [RequestAdmission] rejects the request.
final class LimitedHandler<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private final RequestAdmission admission;

    LimitedHandler(RequestHandler<Q, S> handler, RequestAdmission admission) {
        super(handler);
        this.admission = admission;
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        var checked = admission.check(request);
        return checked.isDone()
                ? handle(context, request, checked.join())
                : checked.thenComposeAsync(
                        rejection -> handle(context, request, rejection),
                        context.connection().requestExecutor());
    }

    private CompletableFuture<S> handle(
            RequestContext context, Q request, Outcome.@Nullable Rejected rejection) {
        if (rejection == null) {
            return handler.handle(context, request);
        }
        var sent = RetriableRejections.of(request, rejection);
        return CompletableFuture.completedFuture(
                handler.errorResponse(request, sent.error(), sent.message()));
    }
}
