package io.moldau.broker.registry.api;

import io.moldau.broker.admin.route.PathTemplate;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/// Finds the route of a request.
@NullMarked
final class RouteTable {
    /// @param handler returns JSON values, or a string that is the body itself
    record Route(
            String method,
            String path,
            Function<Request, Object> handler,
            boolean isServed,
            String name,
            List<String> segments) {
        Route(String method, String path, Function<Request, Object> handler, boolean isServed) {
            this(method, path, handler, isServed, method + " " + path, segmentsOf(path));
        }
    }

    /// A list that serializers need, and that is therefore also returned without a majority.
    record Lagging(List<?> list) {}

    record Match(Route route, Map<String, String> parameters) {}

    private final List<Route> routes = new ArrayList<>();

    /// @param line the method and the path
    void add(String line, Function<Request, Object> handler) {
        var parts = line.split(" ", 2);
        routes.add(new Route(parts[0], parts[1], handler, true));
    }

    /// The method `*` matches all requests under a path.
    void reject(String feature, String... lines) {
        for (var line : lines) {
            var parts = line.split(" ", 2);
            routes.add(
                    new Route(
                            parts[0],
                            parts[1],
                            _ -> {
                                throw RegistryError.unsupported(feature);
                            },
                            false));
        }
    }

    List<Route> all() {
        return routes;
    }

    /// Ignores empty segments, which a URL with a final slash causes.
    private static List<String> segmentsOf(String rawPath) {
        return PathTemplate.segments(rawPath).stream().filter(each -> !each.isEmpty()).toList();
    }

    Match find(String method, String rawPath) {
        var path = segmentsOf(rawPath);
        if (path.size() < 3 || !path.getFirst().equals("contexts")) {
            return findWithoutPrefix(method, path);
        }
        var match = findWithoutPrefix(method, path.subList(2, path.size()));
        var parameters = new HashMap<>(Map.of(Request.CONTEXT, path.get(1)));
        parameters.putAll(match.parameters());
        return new Match(match.route(), parameters);
    }

    private Match findWithoutPrefix(String method, List<String> path) {
        var others = new TreeSet<String>();
        for (var route : routes) {
            if (route.method().equals("*")
                    && Collections.indexOfSubList(path, route.segments()) == 0) {
                return new Match(route, Map.of());
            }
            var parameters = PathTemplate.match(route.segments(), path);
            if (parameters.isPresent()
                    && route.method().equals(method.equals("HEAD") ? "GET" : method)) {
                return new Match(route, parameters.get());
            }
            parameters.ifPresent(_ -> others.add(route.method()));
        }
        throw others.isEmpty()
                ? new RegistryException(404, "The schema registry has no such route.")
                : new RegistryException(
                        405, "This route accepts %s.".formatted(String.join(", ", others)));
    }
}
