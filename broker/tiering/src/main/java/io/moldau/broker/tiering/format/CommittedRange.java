package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.TieredLog;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The offsets of a partition that the metadata had in the store when a claim was written. Each is
/// a line of the claim's object, so that a tool can tell without a cluster that objects are
/// missing.
///
/// @param endOffset exclusive
public record CommittedRange(
        String topicId,
        long generation,
        int partition,
        long startOffset,
        long endOffset,
        String topic) {
    private static final Pattern LINE =
            Pattern.compile(
                    "(?dm)^([\\w-]+) (\\d{1,18}) (\\d{1,9}) (\\d{1,18}) (\\d{1,18}) ([\\w.-]+)\\n");

    public static CommittedRange of(TieredLog log, String topic) {
        return new CommittedRange(
                log.getTopicId(),
                log.getGeneration(),
                log.getPartition(),
                log.getStartOffset(),
                log.getEndOffset(),
                topic);
    }

    /// Returns only the topic ID, the generation and the partition.
    public TieredLog id() {
        return TieredLog.newBuilder()
                .setTopicId(topicId)
                .setGeneration(generation)
                .setPartition(partition)
                .build();
    }

    public static String format(List<CommittedRange> ranges) {
        return ranges.stream()
                .map(each ->
                        "%s %s %s %s %s %s\n"
                                .formatted(
                                        each.topicId,
                                        each.generation,
                                        each.partition,
                                        each.startOffset,
                                        each.endOffset,
                                        each.topic))
                .collect(Collectors.joining());
    }

    /// Ignores all other lines.
    public static List<CommittedRange> parse(String text) {
        return LINE.matcher(text)
                .results()
                .map(line ->
                        new CommittedRange(
                                line.group(1),
                                Long.parseLong(line.group(2)),
                                Integer.parseInt(line.group(3)),
                                Long.parseLong(line.group(4)),
                                Long.parseLong(line.group(5)),
                                line.group(6)))
                .toList();
    }
}
