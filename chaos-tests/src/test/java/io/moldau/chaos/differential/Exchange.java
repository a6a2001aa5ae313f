package io.moldau.chaos.differential;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A request to one cluster and its response.
///
/// @param answer the response's fields; or one field without a name, with the reason for the
///   missing response
/// @param targets the target assignment of the request's consumer group after the request
/// @param divergence why this and later responses cannot be compared; empty if they can
record Exchange(
        Step step,
        Map<String, String> request,
        Map<String, String> answer,
        TargetAssignment targets,
        Optional<String> divergence) {
    static final String CLOSED = "(the connection is closed)";
    static final String SILENT = "(no answer)";
    static final String NONE = "(no answer, as was asked for)";

    private static final int VALUE_CHARS_MAX = 200;

    /// The request, for people.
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
