package io.moldau.broker.app;

import io.moldau.broker.admin.Route;
import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.metrics.MetricSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A part of a running node, with everything that it contributes. [BrokerNode] lists the
/// subsystems.
///
/// To be stopped, a subsystem adds each resource to [NodeContext#components()] as it opens it. They
/// are closed in reverse order, also if the start fails in the middle of a subsystem.
///
/// [#metrics()], [#routes()] and [#problems()] are first called for a request, so they do not delay
/// the start. Any thread may call them.
interface Subsystem {
    /// The time that a metric or a route waits for a shard thread.
    long READ_TIMEOUT_S = 10;

    /// Returns the handlers of Kafka's APIs. The node adds authorization and admission control.
    default List<RequestHandler<?, ?>> handlers(
            HandlerDependencies shared, AuthorizationSetup access) {
        return List.of();
    }

    default List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        return List.of();
    }

    /// Enables the calls to and from other nodes. A standalone node opens the inter-node port last,
    /// and so calls this after [#start()] on another thread, or never.
    default void connect(PeerLink link) {}

    /// Starts the work that requires the node to be registered and the cluster to have the minimum
    /// feature level. The listeners and the admin endpoint already serve requests.
    default void start() {}

    /// Returns new instances on each call, because every reader needs its own.
    default List<MetricSource> metrics() {
        return List.of();
    }

    default List<Route> routes() {
        return List.of();
    }

    /// Returns the checks whose results `cluster health`, `top`, the console and the API show.
    default List<ProblemSource> problems() {
        return List.of();
    }

    /// Waits for state that is read on a shard thread.
    static <T> T await(CompletableFuture<T> read) {
        return read.orTimeout(READ_TIMEOUT_S, TimeUnit.SECONDS).join();
    }
}
