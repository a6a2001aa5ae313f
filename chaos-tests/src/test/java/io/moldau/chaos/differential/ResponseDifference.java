package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// One field in which two responses to the same request differ.
///
/// @param field a path such as `topics[a].partitions[0].error_code`; an array element that only one
///   response has counts as one difference
/// @param expected Apache Kafka's value
/// @param actual Moldau's value
/// @param request the request's fields
/// @param expectedResponse all fields of Kafka's response
/// @param actualRequest the request to Moldau, with the facts that its session has added
/// @param actualResponse all fields of Moldau's response
record ResponseDifference(
        ApiKeys key,
        short version,
        String field,
        String expected,
        String actual,
        Map<String, String> request,
        Map<String, String> expectedResponse,
        Map<String, String> actualRequest,
        Map<String, String> actualResponse) {
    private static final String NOTHING = "(nothing)";
    private static final String SOMETHING = "(there)";

    static List<ResponseDifference> between(RecordedExchange expected, RecordedExchange actual) {
        var failedPrefixes = serverErrorPrefixes(expected.response());
        var fields = new LinkedHashSet<>(expected.response().keySet());
        fields.addAll(actual.response().keySet());
        var differences = new ArrayList<ResponseDifference>();
        var reportedElements = new LinkedHashSet<String>();
        for (var field : fields) {
            var expectedValue = expected.response().get(field);
            var actualValue = actual.response().get(field);
            if (Objects.equals(expectedValue, actualValue)
                    || isPlaceholderInFailedStruct(failedPrefixes, field)
                    || isEmptyOnlyHere(field, expectedValue, actual.response())
                    || isEmptyOnlyHere(field, actualValue, expected.response())) {
                continue;
            }
            var element =
                    missingElement(
                            field, expectedValue == null ? expected.response() : actual.response());
            if ((expectedValue != null && actualValue != null) || element.equals(field)) {
                differences.add(
                        of(
                                expected,
                                actual,
                                field,
                                expectedValue == null ? NOTHING : expectedValue,
                                actualValue == null ? NOTHING : actualValue));
            } else if (reportedElements.add(element)) {
                differences.add(
                        of(
                                expected,
                                actual,
                                element,
                                expectedValue == null
                                        ? NOTHING
                                        : formatElement(element, expected.response()),
                                actualValue == null
                                        ? NOTHING
                                        : formatElement(element, actual.response())));
            }
        }
        return differences;
    }

    /// Returns the difference between the target assignments after a request, if there is one.
    static Optional<ResponseDifference> ofTargets(
            RecordedExchange expected, RecordedExchange actual) {
        return expected.targets().equals(actual.targets())
                ? Optional.empty()
                : Optional.of(
                        of(
                                expected,
                                actual,
                                "(target assignment)",
                                expected.targets().toString(),
                                actual.targets().toString()));
    }

    private static ResponseDifference of(
            RecordedExchange exchange,
            RecordedExchange tested,
            String field,
            String expected,
            String actual) {
        var step = exchange.step();
        return new ResponseDifference(
                step.key(),
                step.version(),
                field,
                expected,
                actual,
                exchange.request(),
                exchange.response(),
                tested.request(),
                tested.response());
    }

    /// Returns the path prefixes of the structs in which Kafka returned `UNKNOWN_SERVER_ERROR`.
    private static List<String> serverErrorPrefixes(Map<String, String> response) {
        return response.entrySet().stream()
                .filter(field -> field.getValue().equals(Errors.UNKNOWN_SERVER_ERROR.name()))
                .map(field -> field.getKey().substring(0, field.getKey().lastIndexOf('.') + 1))
                .toList();
    }

    /// Returns true if the field is only a placeholder in a struct that has `UNKNOWN_SERVER_ERROR`.
    private static boolean isPlaceholderInFailedStruct(List<String> failedPrefixes, String field) {
        return failedPrefixes.stream()
                .anyMatch(
                        prefix -> field.startsWith(prefix) && !field.equals(prefix + "error_code"));
    }

    /// Formats an element that only one response has, with its direct fields.
    private static String formatElement(String path, Map<String, String> response) {
        return response.entrySet().stream()
                .filter(field -> field.getKey().startsWith(path + "."))
                .map(field -> field.getKey().substring(path.length() + 1) + "=" + field.getValue())
                .filter(field -> field.indexOf('.') < 0 || field.indexOf('.') > field.indexOf('='))
                .collect(Collectors.joining(", ", SOMETHING + " ", ""));
    }

    /// Returns true if an array is empty here and has elements in the other response. Each of those
    /// elements is reported separately.
    private static boolean isEmptyOnlyHere(String field, String value, Map<String, String> other) {
        return "[]".equals(value)
                && other.keySet().stream().anyMatch(each -> each.startsWith(field + "["));
    }

    /// Returns the outermost element that encloses the field and is missing from the other
    /// response, or the field itself if there is none.
    private static String missingElement(String field, Map<String, String> other) {
        for (int end = field.indexOf("]."); end >= 0; end = field.indexOf("].", end + 1)) {
            var element = field.substring(0, end + 1);
            if (other.keySet().stream().noneMatch(each -> each.startsWith(element + "."))) {
                return element;
            }
        }
        return field;
    }

    /// Returns the path of another field of the same struct.
    String sibling(String name) {
        return field.substring(0, field.lastIndexOf('.') + 1) + name;
    }

    /// Returns a key that groups differences that probably have the same cause.
    String kind() {
        return "%s %s: %s, not %s"
                .formatted(
                        key.name,
                        field.replaceAll("\\[[^\\]]*\\]", "[]"),
                        generalize(actual),
                        generalize(expected));
    }

    private static String generalize(String value) {
        return value.startsWith(SOMETHING) ? SOMETHING : value.replaceAll("-?\\d+", "#");
    }

    @Override
    public String toString() {
        return "%s: Kafka %s, Moldau %s".formatted(field, expected, actual);
    }
}
