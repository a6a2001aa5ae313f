package io.moldau.broker.app;

import io.moldau.broker.api.RequestRouter;
import io.moldau.metadata.ClusterImage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Options of [BrokerNode#start] that only code can set. No setting or request changes them.
///
/// @param beforeServing runs just before the client listeners are bound
/// @param acceptsNewNodes whether a standalone node opens the inter-node port, so that others can
///   join it
/// @param routerDecorator returns the router that serves clients, given the node's own router and
///   its current metadata
public record StartOptions(
        Runnable beforeServing,
        boolean acceptsNewNodes,
        BiFunction<RequestRouter, Supplier<ClusterImage>, RequestRouter> routerDecorator) {

    /// Returns the options of a normal start.
    static StartOptions of(Runnable beforeServing) {
        return new StartOptions(beforeServing, true, (router, _) -> router);
    }
}
