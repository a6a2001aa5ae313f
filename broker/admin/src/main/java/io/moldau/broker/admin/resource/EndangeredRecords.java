package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.SegmentsReport;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.setting.RecordRetention.Loss;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// Finds the stored records that a lower retention no longer keeps, from the leaders' segments. A
/// topic with an unavailable leader or a hung disk counts as affected.
@NullMarked
record EndangeredRecords(ApiCall call, long nowMs) {
    /// Each topic takes one request to each of its leaders.
    private static final int EXAMINED_TOPICS_MAX = 100;

    private static final int LISTED_TOPICS_MAX = 5;

    record Topic(TopicImage image, List<Loss> losses) {}

    /// Returns sentences, and none if no stored record is affected.
    List<String> describe(List<Topic> topics) {
        var visible =
                call.describable(
                        ResourceType.TOPIC,
                        topics.stream().map(topic -> topic.image().name()).toList());
        var sentences = new ArrayList<String>();
        int examined = 0;
        for (int listed = 0;
                examined < Math.min(topics.size(), EXAMINED_TOPICS_MAX)
                        && listed < LISTED_TOPICS_MAX;
                examined++) {
            var topic = topics.get(examined);
            var found = describe(topic, visible.contains(topic.image().name()));
            found.stream().filter(each -> !sentences.contains(each)).forEach(sentences::add);
            listed += found.isEmpty() ? 0 : 1;
        }
        if (examined < topics.size()) {
            sentences.add(
                    "The change also applies to further topics, whose records were not examined.");
        }
        return sentences;
    }

    /// Counts the scheduled backups beyond a retention. The newest one never expires.
    long expiredBackups(long retentionMs) {
        return call.image().backups().published().reversed().stream()
                .filter(backup -> backup.getRequest().getScheduled())
                .skip(1)
                .filter(backup -> nowMs - backup.getBegunMs() > retentionMs)
                .count();
    }

    private List<String> describe(Topic topic, boolean isVisible) {
        var image = topic.image();
        var reports =
                call.cluster()
                        .queryAll(
                                ReplicaSizes.nodesOf(List.of(image), false),
                                NodeQueries.SEGMENTS,
                                new TopicRequest(image.name()));
        boolean isComplete =
                reports.unavailable().isEmpty()
                        && reports.byNode().values().stream().noneMatch(SegmentsReport::isPartial)
                        && image.partitions().stream()
                                .noneMatch(each -> each.leader() == PartitionImage.NO_LEADER);
        // The item of the object store includes the segments that are in both tiers.
        var segments =
                reports.concat(SegmentsReport::segments).stream()
                        .filter(each -> each.leader() && !"both".equals(each.tier()))
                        .toList();
        long total = segments.stream().mapToLong(TopicSegment::sizeBytes).sum();
        var sentences = new ArrayList<String>();
        for (var loss : topic.losses()) {
            long bytes = affectedBytes(loss, segments);
            if (bytes == 0 && isComplete) {
                continue;
            }
            sentences.add(
                    !isVisible
                            ? "The change %s in a topic that you may not describe."
                                    .formatted(loss.description())
                            : "The change %s in %s: %s."
                                    .formatted(
                                            loss.description(),
                                            image.name(),
                                            isComplete
                                                    ? "up to %s of its %s"
                                                            .formatted(
                                                                    UnitFormat.size(bytes),
                                                                    UnitFormat.size(total))
                                                    : "the amount is unknown, because a partition is unavailable"));
        }
        return sentences;
    }

    private long affectedBytes(Loss loss, List<TopicSegment> segments) {
        return switch (loss.kind()) {
            case AGE, COMPACTION, TOMBSTONES ->
                    segments.stream()
                            .filter(segment ->
                                    loss.limit() == 0 || oldestMs(segment) <= nowMs - loss.limit())
                            .mapToLong(TopicSegment::sizeBytes)
                            .sum();
            case SIZE ->
                    segments.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            TopicSegment::partition,
                                            Collectors.summingLong(TopicSegment::sizeBytes)))
                            .values()
                            .stream()
                            .mapToLong(bytes -> Math.max(0, bytes - loss.limit()))
                            .sum();
            case REMOTE ->
                    segments.stream()
                            .filter(segment -> "remote".equals(segment.tier()))
                            .mapToLong(TopicSegment::sizeBytes)
                            .sum();
        };
    }

    private static long oldestMs(TopicSegment segment) {
        return Math.min(
                Objects.requireNonNullElse(segment.firstTimestampMs(), Long.MAX_VALUE),
                Objects.requireNonNullElse(segment.lastTimestampMs(), Long.MAX_VALUE));
    }
}
