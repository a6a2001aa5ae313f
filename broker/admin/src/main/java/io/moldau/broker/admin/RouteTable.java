package io.moldau.broker.admin;

import io.moldau.broker.admin.route.PathTemplate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the [Route] for the path of a request.
final class RouteTable {
    private final List<Route> routes;

    /// @param parameters the decoded values of the path's placeholders
    record Match(Route route, Map<String, String> parameters, boolean isAlias) {}

    /// @throws IllegalArgumentException if two routes have the same path
    RouteTable(List<Route> routes) {
        this.routes = List.copyOf(routes);
        var paths = new HashSet<String>();
        for (var route : routes) {
            for (var path : route.paths()) {
                if (!paths.add(path)) {
                    throw new IllegalArgumentException("duplicate route " + path);
                }
            }
        }
    }

    /// @param rawPath the path before percent-decoding, so that a parameter can contain `%2F`
    Optional<Match> find(String rawPath) {

        for (var route : routes) {
            for (var path : route.paths()) {
                var parameters = PathTemplate.match(path, rawPath);
                if (parameters.isPresent()) {
                    boolean isAlias = !path.equals(route.paths().getFirst());
                    return Optional.of(new Match(route, parameters.get(), isAlias));
                }
            }
        }
        return Optional.empty();
    }

    /// Returns all paths, including the aliases.
    List<String> paths() {
        return routes.stream().flatMap(route -> route.paths().stream()).toList();
    }

    /// Returns the documented paths in alphabetical order.
    List<String> documentedPaths() {
        return routes.stream().map(route -> route.paths().getFirst()).sorted().toList();
    }
}
