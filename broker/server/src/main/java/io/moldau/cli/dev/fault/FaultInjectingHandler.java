package io.moldau.cli.dev.fault;

import io.moldau.broker.api.DelegatingHandler;
import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up the [RequestFault] for each request and applies it, before authorization.
public final class FaultInjectingHandler<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private static final Logger LOGGER = LoggerFactory.getLogger(FaultInjectingHandler.class);

    private final Supplier<ClusterImage> image;
    private final Function<RequestSummary, CompletableFuture<RequestFault>> faults;

    private FaultInjectingHandler(
            RequestHandler<Q, S> handler,
            Supplier<ClusterImage> image,
            Function<RequestSummary, CompletableFuture<RequestFault>> faults) {
        super(handler);
        this.image = image;
        this.faults = faults;
    }

    /// Returns a router in which every handler is wrapped.
    public static RequestRouter wrap(
            RequestRouter router,
            Supplier<ClusterImage> image,
            Function<RequestSummary, CompletableFuture<RequestFault>> faults) {
        var wrapped = new ArrayList<RequestHandler<?, ?>>();
        for (var handler : router.handlers()) {
            wrapped.add(new FaultInjectingHandler<>(handler, image, faults));
        }
        return new RequestRouter(wrapped);
    }

    /// Returns false, so that a later request of the connection cannot start before a delayed one.
    @Override
    public boolean pipelines() {
        return false;
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        var summary =
                new RequestSummary(
                        key(), context.clientId(), RequestTopics.of(request, image.get()));
        return faults.apply(summary)
                .thenComposeAsync(
                        fault -> apply(fault, context, request), context.connection().eventLoop());
    }

    private CompletableFuture<S> apply(RequestFault fault, RequestContext context, Q request) {
        if (!context.clientId().equals(FaultRules.EXEMPT_CLIENT_ID)
                && !(fault instanceof RequestFault.None)) {
            LOGGER.atInfo()
                    .addKeyValue("api", key())
                    .addKeyValue("clientId", context.clientId())
                    .addKeyValue("fault", fault.encode())
                    .log("injecting a request fault");
        }
        return switch (fault) {
            case RequestFault.None() -> handler.handle(context, request);
            case RequestFault.Fail(var error) ->
                    CompletableFuture.failedFuture(error.exception("A test injected this error."));
            case RequestFault.Delay(var delayMs) -> {
                var elapsed = new CompletableFuture<Q>();
                context.connection().schedule(delayMs, () -> elapsed.complete(request));
                yield elapsed.thenCompose(delayed -> handler.handle(context, delayed));
            }
            case RequestFault.DropResponse() ->
                    handler.handle(context, request)
                            .handle((response, _) -> {
                                if (response != null) {
                                    RecordPayload.releaseAll(response);
                                }
                                return null;
                            });
            case RequestFault.OmitBrokers(var nodeIds) ->
                    handler.handle(context, request)
                            .thenApply(response -> omitBrokers(response, nodeIds));
        };
    }

    private S omitBrokers(S response, List<Integer> nodeIds) {
        if (response instanceof MetadataResponseData metadata) {
            var brokers = metadata.brokers();
            brokers.removeIf(broker -> nodeIds.contains(broker.nodeId()));
            // Every node handles the requests for the controller.
            if (nodeIds.contains(metadata.controllerId())) {
                metadata.setControllerId(
                        brokers.isEmpty()
                                ? ClusterImage.NO_CONTROLLER
                                : brokers.iterator().next().nodeId());
            }
        }
        return response;
    }
}
