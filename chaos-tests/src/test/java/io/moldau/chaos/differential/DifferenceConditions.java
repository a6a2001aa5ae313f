package io.moldau.chaos.differential;

import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The conditions of [IntendedDifferences] that relate several fields, or refer to [RequestFacts].
final class DifferenceConditions {
    private static final int OFFSET_METADATA_CHARS_MAX = 4096;
    private static final int MARKER_HEADER_BYTES = 17;

    private static final Pattern LAST_OFFSET = Pattern.compile("offsets \\d+ to (\\d+)");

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

    static boolean isLargerByMarkerHeaders(ResponseDifference difference) {
        long bytes = Long.parseLong(difference.actual()) - Long.parseLong(difference.expected());
        return bytes > 0 && bytes % MARKER_HEADER_BYTES == 0;
    }

    static boolean isMessageOfError(ResponseDifference difference) {
        return !"NONE"
                .equals(
                        difference
                                .actualResponse()
                                .get(difference.field().replace("error_message", "error_code")));
    }

    static boolean hasOversizedMetadata(ResponseDifference difference) {
        return difference
                        .request()
                        .getOrDefault(difference.sibling("committed_metadata"), "")
                        .length()
                > OFFSET_METADATA_CHARS_MAX;
    }

    static boolean isKafkasErrorForAnotherPartition(ResponseDifference difference) {
        return difference.expectedResponse().containsValue(difference.actual());
    }

    /// Returns true if the partitions of a new topic are not numbered from 0, or one has a node
    /// twice.
    static boolean hasInvalidAssignment(ResponseDifference difference) {
        var request = difference.request();
        var paths = request.keySet().stream().filter(path -> path.endsWith(".broker_ids")).toList();
        return IntStream.range(0, paths.size())
                .anyMatch(index ->
                        !paths.get(index).contains("assignments[" + index + "]")
                                || request.get(paths.get(index))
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

    /// Returns true if Kafka has reported the field's topic as unknown, and has then created it.
    static boolean isAutoCreated(ResponseDifference difference) {
        var topic =
                difference.field().substring("topics[".length(), difference.field().indexOf(']'));
        var kafka = difference.expectedResponse();
        return "UNKNOWN_TOPIC_OR_PARTITION".equals(kafka.get("topics[" + topic + "].error_code"))
                && kafka.getOrDefault("(topics afterwards)", "")
                        .matches(".*[{ ]" + Pattern.quote(topic) + "=[1-9].*");
    }

    static boolean beginsAfterReturnedRecords(ResponseDifference difference) {
        var batches =
                difference.field().substring(0, difference.field().indexOf("aborted_transactions"))
                        + "records[";
        long firstOffset =
                Long.parseLong(
                        difference.expectedResponse().get(difference.field() + ".first_offset"));
        return difference.actualResponse().entrySet().stream()
                .filter(field -> field.getKey().startsWith(batches))
                .map(field -> LAST_OFFSET.matcher(field.getValue()))
                .allMatch(
                        batch -> batch.lookingAt() && Long.parseLong(batch.group(1)) < firstOffset);
    }
}
