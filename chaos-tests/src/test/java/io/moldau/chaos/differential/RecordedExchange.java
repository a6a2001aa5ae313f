package io.moldau.chaos.differential;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A request to one cluster and its response.
///
/// @param response the response's fields, or one unnamed field with the reason why there is no
///   response
/// @param targets the target assignment of the request's consumer group after the request
/// @param divergence why this and later responses cannot be compared; empty if they can
record RecordedExchange(
        RequestStep step,
        Map<String, String> request,
        Map<String, String> response,
        DescribedTargetAssignment targets,
        Optional<String> divergence) {
    static final String CLOSED = "(the connection is closed)";
    static final String TIMED_OUT = "(no response)";
    static final String NO_RESPONSE_EXPECTED = "(no response, acks=0)";

    private static final int VALUE_CHARS_MAX = 200;

    /// Formats the request for a report.
    String formatRequest() {
        return "%s%s%s: %s v%s  %s"
                .formatted(
                        step.client(),
                        step.user().isEmpty() ? "" : " as " + step.user(),
                        step.nodeOffset() == 0 ? "" : " (to another node)",
                        step.key().name,
                        step.version(),
                        request.entrySet().stream()
                                .map(field -> field.getKey() + "=" + abbreviate(field.getValue()))
                                .collect(Collectors.joining(", ")));
    }

    private static String abbreviate(String value) {
        return value.length() <= VALUE_CHARS_MAX
                ? value
                : value.substring(0, VALUE_CHARS_MAX) + "…";
    }
}
