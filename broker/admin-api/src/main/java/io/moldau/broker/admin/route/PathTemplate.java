package io.moldau.broker.admin.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Matches paths against templates, in which a segment of the form `{name}` matches any value.
public final class PathTemplate {
    private PathTemplate() {}

    /// Returns the decoded values of the placeholders; empty if the path does not match.
    ///
    /// @param rawPath the path before percent-decoding, so that a parameter can contain `%2F`
    public static Optional<Map<String, String>> match(String template, String rawPath) {
        var expected = template.split("/", -1);
        var segments = rawPath.split("/", -1);
        if (expected.length != segments.length) {
            return Optional.empty();
        }
        var parameters = new HashMap<String, String>();
        for (int i = 0; i < expected.length; i++) {
            var segment = decode(segments[i]);
            if (expected[i].startsWith("{")) {
                parameters.put(expected[i].substring(1, expected[i].length() - 1), segment);
            } else if (!expected[i].equals(segment)) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }

    /// Unlike in a query, `+` in a path is not a space.
    private static String decode(String segment) {
        return URLDecoder.decode(segment.replace("+", "%2B"), UTF_8);
    }
}
