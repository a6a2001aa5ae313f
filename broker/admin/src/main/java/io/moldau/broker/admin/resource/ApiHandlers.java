package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.route.ApiRoute;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// Maps the routes of the admin API to their handlers.
final class ApiHandlers {
    private final Map<String, BiFunction<ApiCall, Object, Object>> handlers = new HashMap<>();

    <Q, S> void on(ApiRoute<Q, S> route, BiFunction<ApiCall, Q, S> handler) {
        handlers.put(
                route.toString(),
                (call, request) -> handler.apply(call, route.requestClass().cast(request)));
    }

    /// Registers the handler of a change that has no result.
    <Q> void onChange(ApiRoute<Q, Empty> route, BiConsumer<ApiCall, Q> handler) {
        on(
                route,
                (call, request) -> {
                    handler.accept(call, request);
                    return new Empty();
                });
    }

    Object handle(ApiRoute<?, ?> route, ApiCall call, Object request) {
        return handlers.get(route.toString()).apply(call, request);
    }
}
