package io.moldau.broker.admin.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Matches paths against templates, in which a segment of the form `{name}` matches any value.
public final class PathTemplate {
    private PathTemplate() {}

    /// Returns the decoded values of the placeholders; empty if the path does not match.
    ///
    /// @param rawPath the path before percent-decoding, so that a parameter can contain `%2F`
    public static Optional<Map<String, String>> match(String template, String rawPath) {
        return match(List.of(template.split("/", -1)), segments(rawPath));
    }

    /// Returns the decoded segments of a path, with the empty ones.
    public static List<String> segments(String rawPath) {
        return Stream.of(rawPath.split("/", -1)).map(PathTemplate::decode).toList();
    }

    /// Like [#match(String, String)], for a caller that tries many templates.
    public static Optional<Map<String, String>> match(List<String> template, List<String> path) {
        if (template.size() != path.size()) {
            return Optional.empty();
        }
        var parameters = new HashMap<String, String>();
        for (int i = 0; i < template.size(); i++) {
            var expected = template.get(i);
            if (expected.startsWith("{")) {
                parameters.put(expected.substring(1, expected.length() - 1), path.get(i));
            } else if (!expected.equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }

    /// Unlike in a query, `+` in a path is not a space.
    private static String decode(String segment) {
        return segment.indexOf('%') < 0
                ? segment
                : URLDecoder.decode(segment.replace("+", "%2B"), UTF_8);
    }
}
