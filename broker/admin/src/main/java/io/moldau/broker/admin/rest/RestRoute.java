package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.route.PathTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The routes of the port.
@NullMarked
enum RestRoute {
    V2_PRODUCE("POST", "/topics/{topic}"),
    V2_PRODUCE_TO_PARTITION("POST", "/topics/{topic}/partitions/{partition}"),
    V3_PRODUCE("POST", "/v3/clusters/{cluster}/topics/{topic}/records"),
    V3_PRODUCE_BATCH("POST", "/v3/clusters/{cluster}/topics/{topic}/records:batch"),
    ROOT("GET", ""),
    V2_TOPICS("GET", "/topics"),
    V2_TOPIC("GET", "/topics/{topic}"),
    V2_PARTITIONS("GET", "/topics/{topic}/partitions"),
    V2_PARTITION("GET", "/topics/{topic}/partitions/{partition}"),
    V3_CLUSTERS("GET", "/v3/clusters"),
    V3_CLUSTER("GET", "/v3/clusters/{cluster}"),
    V3_TOPIC("GET", "/v3/clusters/{cluster}/topics/{topic}");

    private static final List<RestRoute> ALL = List.of(values());

    /// @param parameters the decoded values of the path's placeholders
    record Match(RestRoute route, Map<String, String> parameters) {
        String topic() {
            return parameters.getOrDefault("topic", "");
        }

        /// Returns empty if the route has no partition.
        Optional<Integer> partition() {
            var text = parameters.get("partition");
            if (text != null && !text.matches("[0-9]{1,9}")) {
                throw new RestException(
                        RestException.NO_PARTITION, "The partition in the path is not a number.");
            }
            return Optional.ofNullable(text).map(Integer::valueOf);
        }
    }

    private final String method;
    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final List<String> segments;

    RestRoute(String method, String path) {
        this.method = method;
        this.label = method + " " + (path.isEmpty() ? "/" : path);
        this.segments = List.of(path.split("/", -1));
    }

    /// Returns the routes that have the path. It may end with a slash, and one of v3 may start with
    /// `/kafka`.
    static List<Match> find(String rawPath) {
        var path =
                rawPath.startsWith("/kafka/v3/") ? rawPath.substring("/kafka".length()) : rawPath;
        var segments =
                PathTemplate.segments(
                        path.endsWith("/") ? path.substring(0, path.length() - 1) : path);
        var matches = new ArrayList<Match>(2);
        for (var route : ALL) {
            PathTemplate.match(route.segments, segments)
                    .ifPresent(parameters -> matches.add(new Match(route, parameters)));
        }
        return matches;
    }

    String method() {
        return method;
    }

    /// Returns the method and the template of the path.
    String label() {
        return label;
    }

    boolean isV2() {
        return segments.size() > 1 && segments.get(1).equals("topics");
    }
}
