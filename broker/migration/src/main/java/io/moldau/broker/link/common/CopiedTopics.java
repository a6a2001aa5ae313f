package io.moldau.broker.link.common;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.config.definition.LogSettings;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import io.moldau.proto.link.AdoptTopics;
import io.moldau.proto.link.CreateLinkedTopic;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Creates, grows, adopts and deletes the copies of a link's topics. The methods block.
@NullMarked
public final class CopiedTopics {
    /// How long a deleted topic is kept unless `topic.trash.retention.ms` is set. The deletion may
    /// be the mistake for which the standby exists.
    private static final Duration TRASH_RETENTION = Duration.ofDays(1);

    private static final int TOPICS_PER_COMMAND = 1_000;

    private final LinkContext link;
    private final ReplicaLoadCounter load = new ReplicaLoadCounter();

    public CopiedTopics(LinkContext link) {
        this.link = link;
    }

    /// Makes topics of a pair the copies of the primary's.
    ///
    /// @param sourceTopicIds by the ID in this cluster; empty for a topic without an original
    public void adopt(Link current, Map<String, String> sourceTopicIds) throws LinkException {
        for (var part : Parts.byCount(sourceTopicIds, TOPICS_PER_COMMAND)) {
            link.apply(
                    current,
                    PairChange.newBuilder()
                            .setAdoptTopics(AdoptTopics.newBuilder().putAllSourceTopicIds(part)));
        }
    }

    /// Moves copies to the trash.
    public void trash(List<LinkedTopic> copies) throws LinkException {
        for (var outcome : copies.stream().map(this::deletionOf).map(link::submit).toList()) {
            LinkContext.await(outcome);
        }
    }

    private TrashTopic deletionOf(LinkedTopic copy) {
        var settings = link.settings().get();
        long retentionMs =
                settings.isSet(LogSettings.TOPIC_TRASH_RETENTION_MS)
                        ? settings.getLong(LogSettings.TOPIC_TRASH_RETENTION_MS)
                        : TRASH_RETENTION.toMillis();
        long nowMs = link.clock().wallMs();
        return new TrashTopic(
                Uuid.fromString(copy.getTopicId()),
                nowMs,
                nowMs + Math.min(retentionMs, Long.MAX_VALUE - nowMs));
    }

    /// Returns the replication factor for the copy of a topic that has `original` replicas.
    public int factorFor(int original) {
        int least = link.settings().get().getInt(LogSettings.DEFAULT_REPLICATION_FACTOR);
        return Math.min(Math.max(original, least), link.image().brokers().size());
    }

    /// Returns the ID of the new topic. With the source's, a topic that is deleted here and copied
    /// again could not be distinguished from its predecessor.
    public Uuid create(
            String name,
            String sourceTopicId,
            int partitions,
            int factor,
            Map<String, String> overrides)
            throws LinkException {
        var unplaced =
                CreateTopic.withAutomaticPlacement(
                        name,
                        Uuid.randomUuid(),
                        partitions,
                        factor,
                        overrides,
                        ThreadLocalRandom.current().nextLong());
        var topic = (CreateTopic) TopicPlacement.withAssignment(unplaced, link.image(), load);
        var command =
                CreateLinkedTopic.newBuilder()
                        .setName(topic.name())
                        .setTopicId(topic.topicId().toString())
                        .setSourceTopicId(sourceTopicId)
                        .setPartitionCount(topic.partitionCount())
                        .setReplicationFactor(topic.replicationFactor())
                        .putAllConfigs(overrides)
                        .setSeed(topic.seed());
        topic.assignment()
                .forEach(replicas -> command.addAssignmentBuilder().addAllNodeIds(replicas));
        link.apply(LinkChange.newBuilder().setCreateTopic(command));
        return topic.topicId();
    }

    /// Does nothing if the topic has at least that many partitions.
    public void grow(TopicImage local, int partitions) throws LinkException {
        if (partitions > local.partitions().size()) {
            var grow =
                    new CreatePartitions(
                            local.name(),
                            partitions,
                            List.of(),
                            ThreadLocalRandom.current().nextLong());
            LinkContext.await(link.submit(TopicPlacement.withAssignment(grow, link.image(), load)));
        }
    }

    /// Returns a sentence for each reason, with the topics that it keeps from being copied.
    public static List<String> describeSkipped(Map<String, String> reasonsByTopic) {
        var byReason = new TreeMap<String, List<String>>();
        reasonsByTopic.forEach((name, reason) ->
                byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name));
        return byReason.entrySet().stream()
                .map(each ->
                        "Not copied: %s (%s).".formatted(summary(each.getValue()), each.getKey()))
                .toList();
    }
}
