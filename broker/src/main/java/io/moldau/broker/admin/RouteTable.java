package io.moldau.broker.admin;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
        var segments = Stream.of(rawPath.split("/", -1)).map(RouteTable::decode).toList();
        for (var route : routes) {
            for (var path : route.paths()) {
                var parameters = match(path.split("/", -1), segments);
                if (parameters.isPresent()) {
                    boolean isAlias = !path.equals(route.paths().getFirst());
                    return Optional.of(new Match(route, parameters.get(), isAlias));
                }
            }
        }
        return Optional.empty();
    }

    /// Unlike in a query, `+` in a path is not a space.
    private static String decode(String segment) {
        return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static Optional<Map<String, String>> match(String[] template, List<String> segments) {
        if (template.length != segments.size()) {
            return Optional.empty();
        }
        var parameters = new HashMap<String, String>();
        for (int i = 0; i < template.length; i++) {
            if (template[i].startsWith("{")) {
                parameters.put(template[i].substring(1, template[i].length() - 1), segments.get(i));
            } else if (!template[i].equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }

    /// Returns the documented paths in alphabetical order.
    List<String> documentedPaths() {
        return routes.stream().map(route -> route.paths().getFirst()).sorted().toList();
    }
}
