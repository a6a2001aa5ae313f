package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.metadata.schema.Contexts;
import org.jspecify.annotations.NullMarked;

/// The routes that list and delete contexts.
@NullMarked
final class ContextRoutes {
    private ContextRoutes() {}

    static void addTo(RouteTable routes) {
        routes.add("GET /contexts", ContextRoutes::list);
        routes.add("DELETE /contexts/{context}", ContextRoutes::delete);
    }

    private static Object list(Request request) {
        var prefix = request.query().getOrDefault("contextPrefix", "");
        return request.page(
                request.reader().contexts().stream()
                        .map(Contexts::name)
                        .filter(name -> name.startsWith(prefix)));
    }

    private static Object delete(Request request) {
        var context = request.scope();
        if (context.equals(Contexts.DEFAULT)) {
            throw RegistryError.NOT_PERMITTED.with("The default context cannot be deleted.");
        }
        request.store().deleteContext(context, request.access());
        return "";
    }
}
