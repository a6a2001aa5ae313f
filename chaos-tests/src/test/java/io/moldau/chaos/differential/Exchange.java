package io.moldau.chaos.differential;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A request to one cluster and its response.
///
/// @param answer the response's fields, or one unnamed field with the reason why there is no
///     response
/// @param targets the target assignment of the request's consumer group after the request
/// @param divergence why this and later responses cannot be compared; empty if they can
record Exchange(
        Step step,
        Map<String, String> request,
        Map<String, String> answer,
        TargetAssignment targets,
        Optional<String> divergence) {
    static final String CLOSED = "(the connection is closed)";
    static final String SILENT = "(no response)";
    static final String NONE = "(no response, acks=0)";

    private static final int VALUE_CHARS_MAX = 200;

    /// Formats the request for a report.
    String asked() {
        return "%s%s%s: %s v%s  %s"
                .formatted(
                        step.client(),
                        step.user().isEmpty() ? "" : " as " + step.user(),
                        step.away() == 0 ? "" : " (to another node)",
                        step.key().name,
                        step.version(),
                        request.entrySet().stream()
                                .map(field -> field.getKey() + "=" + shortened(field.getValue()))
                                .collect(Collectors.joining(", ")));
    }

    private static String shortened(String value) {
        return value.length() <= VALUE_CHARS_MAX
                ? value
                : value.substring(0, VALUE_CHARS_MAX) + "…";
    }
}
