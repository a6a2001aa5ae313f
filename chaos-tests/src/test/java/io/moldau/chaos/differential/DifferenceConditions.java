package io.moldau.chaos.differential;

import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The conditions of [IntendedDifferences] that relate several fields, or refer to [RequestFacts].
final class DifferenceConditions {
    private static final Pattern GROUP_ELEMENT = Pattern.compile("^(?:groups|results)\\[([^]#]*)");

    private DifferenceConditions() {}

    /// Requires a fact about Moldau's exchange.
    static Predicate<ResponseDifference> fact(String name) {
        return difference -> difference.actualRequest().containsKey(name);
    }

    static boolean isHigher(ResponseDifference difference) {
        return Long.parseLong(difference.actual()) > Long.parseLong(difference.expected());
    }

    static boolean isLower(ResponseDifference difference) {
        return Long.parseLong(difference.actual()) < Long.parseLong(difference.expected());
    }

    static boolean isMessageOfError(ResponseDifference difference) {
        return !"NONE"
                .equals(
                        difference
                                .actualResponse()
                                .get(difference.field().replace("error_message", "error_code")));
    }

    static boolean requestHasDuplicate(ResponseDifference difference) {
        return difference.request().entrySet().stream()
                .anyMatch(field ->
                        field.getKey().contains("#2]")
                                || field.getValue()
                                        .matches(IntendedDifferences.LIST_WITH_DUPLICATE));
    }

    static boolean isRedirectedByFollower(ResponseDifference difference) {
        return difference.actualRequest().containsKey(difference.sibling("(follower)"))
                && "OFFSET_OUT_OF_RANGE"
                        .equals(
                                difference
                                        .expectedResponse()
                                        .get(difference.sibling("error_code")));
    }

    static boolean onlyKafkaFoundDeletedRecord(ResponseDifference difference) {
        long start =
                Long.parseLong(
                        difference.request().getOrDefault(difference.sibling("(log start)"), "0"));
        long expected =
                Long.parseLong(difference.expectedResponse().get(difference.sibling("offset")));
        long actual = Long.parseLong(difference.actualResponse().get(difference.sibling("offset")));
        return "-3".equals(difference.request().get(difference.sibling("timestamp")))
                && expected >= 0
                && expected < start
                && (actual == -1 || actual >= start);
    }

    static boolean hasOneBatchAtMost(ResponseDifference difference) {
        return difference.actualResponse().keySet().stream()
                        .filter(path -> path.contains(".records["))
                        .count()
                <= 1;
    }

    /// Returns true if the group had neither members nor offsets in Kafka.
    static boolean concernsUnusedGroup(ResponseDifference difference) {
        var element = GROUP_ELEMENT.matcher(difference.field());
        var group = element.find() ? element.group(1) : difference.request().get("group_id");
        return difference.request().containsKey("(unused group %s)".formatted(group));
    }
}
