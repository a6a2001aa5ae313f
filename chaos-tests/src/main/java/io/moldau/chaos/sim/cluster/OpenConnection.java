package io.moldau.chaos.sim.cluster;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.partition.DelayedRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// A connection that does not break. A client ignores the response to a request that has timed out.
///
/// @param onClose runs if a handler closes the connection
@NullMarked
record OpenConnection(DelayedRequest.Scheduler scheduler, long number, Runnable onClose)
        implements SimConnection {
    OpenConnection(DelayedRequest.Scheduler scheduler) {
        this(
                scheduler,
                0,
                () -> {
                    throw new IllegalStateException(
                            "a handler must not close the simulated connection");
                });
    }

    /// Passes a request to its handler. A failure becomes `UNKNOWN_SERVER_ERROR`.
    <Q extends ApiMessage, S extends ApiMessage> CompletableFuture<S> handle(
            RequestHandler<Q, S> handler, Q request, short version) {
        return handler.handle(
                        new RequestContext(handler.key(), version, 1, "simulated", this), request)
                .exceptionally(failure ->
                        handler.errorResponse(
                                request, Errors.UNKNOWN_SERVER_ERROR, failure.toString()));
    }

    @Override
    public String clientSoftwareName() {
        return "simulated";
    }

    @Override
    public Runnable schedule(long delayMs, Runnable task) {
        return scheduler.schedule(delayMs, task);
    }

    @Override
    public Runnable onEnd(Runnable task) {
        return () -> {};
    }

    @Override
    public void close() {
        onClose.run();
    }
}
