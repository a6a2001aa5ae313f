package io.moldau.cli.admin;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// What `groups redrive` stores before it sends a batch, so that a later run can find the records
/// that arrived. It is the metadata of the committed offset of the batch's first dead letter.
///
/// @param nextOffset the offset after the batch's last dead letter
/// @param timestampsMs the timestamps of the records; each run that sends some of them adds one
/// @param logEnds the end offsets of the destination partitions before the first record was sent
record RedriveAttempt(long nextOffset, Set<Long> timestampsMs, Map<TopicPartition, Long> logEnds) {
    private static final Pattern FORMAT =
            Pattern.compile("sending (\\d{1,18}) ([\\d,]+) ([\\w.:,-]+)");

    /// Returns empty for the metadata of a finished batch.
    static Optional<RedriveAttempt> parse(String metadata) {
        var parts = FORMAT.matcher(metadata);
        if (!parts.matches()) {
            return Optional.empty();
        }
        var logEnds = new HashMap<TopicPartition, Long>();
        for (var entry : parts.group(3).split(",", -1)) {
            var fields = entry.split(":", -1);
            logEnds.put(
                    new TopicPartition(fields[0], Integer.parseInt(fields[1])),
                    Long.valueOf(fields[2]));
        }
        var timestampsMs =
                Stream.of(parts.group(2).split(",", -1))
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
        return Optional.of(
                new RedriveAttempt(Long.parseLong(parts.group(1)), timestampsMs, logEnds));
    }

    String toMetadata() {
        return "sending %s %s %s"
                .formatted(
                        nextOffset,
                        timestampsMs.stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(",")),
                        logEnds.entrySet().stream()
                                .map(end ->
                                        "%s:%s:%s"
                                                .formatted(
                                                        end.getKey().topic(),
                                                        end.getKey().partition(),
                                                        end.getValue()))
                                .collect(Collectors.joining(",")));
    }
}
