package io.moldau.broker.link.common;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// The positions of this cluster's groups in some topics, and who wrote them.
public final class LocalGroups {
    private final LinkContext link;
    private final Set<String> topics;

    public LocalGroups(LinkContext link, List<LinkedTopic> topics) {
        this.link = link;
        this.topics = topics.stream().map(LinkedTopic::getName).collect(Collectors.toSet());
    }

    /// Returns the groups with committed offsets in the topics.
    public List<String> consumerGroups() {
        return link.store().offsets().groups().stream()
                .filter(id -> !committed(id).isEmpty())
                .toList();
    }

    /// Returns the groups for which an open transaction has offsets in the topics.
    public List<String> withPendingOffsets() {
        var image = link.image();
        return image.transactions().groupsWithPendingOffsets().stream()
                .filter(id ->
                        image.transactions().unstablePartitions(id).stream()
                                .anyMatch(partition ->
                                        topics.contains(image.topicName(partition.topicId()))))
                .toList();
    }

    /// Returns the share groups with start offsets in the topics.
    public List<String> shareGroups() {
        return link.image().shareGroups().groups().keySet().stream()
                .filter(id -> !shareStarts(id).isEmpty())
                .toList();
    }

    public Map<TopicPartition, OffsetAndMetadata> committed(String id) {
        var offsets = new HashMap<>(link.store().offsets().all(id));
        offsets.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        return offsets;
    }

    public Map<TopicPartition, Long> shareStarts(String id) {
        var image = link.image();
        var group = image.shareGroups().group(id);
        var starts = new HashMap<TopicPartition, Long>();
        if (group == null) {
            return starts;
        }
        group.topics()
                .forEach((topicId, partitions) -> {
                    var name = image.topicName(topicId);
                    if (name != null && topics.contains(name)) {
                        partitions.forEach((index, state) ->
                                starts.put(new TopicPartition(name, index), state.startOffset()));
                    }
                });
        starts.values().removeIf(start -> start == SharePartitionImage.NO_START_OFFSET);
        return starts;
    }

    public boolean hasMembers(String id) {
        var image = link.image();
        var classic = image.group(id);
        var consumer = image.consumerGroup(id);
        var streams = image.streamsGroup(id);
        return (classic != null && !classic.members().isEmpty())
                || (consumer != null && !consumer.members().isEmpty())
                || (streams != null && !streams.members().isEmpty());
    }

    /// Returns true if a client has joined the group here, or has committed for it in any topic.
    public boolean isUsed(String id) {
        var image = link.image();
        var share = image.shareGroups().group(id);
        if (share != null) {
            return share.epoch() > 0;
        }
        return image.hasGroup(id)
                || !link.store().offsets().all(id).values().stream()
                        .allMatch(OffsetAndMetadata::isCopied);
    }

    /// Commits offsets as the link's copies.
    public CompletableFuture<Outcome> commitCopies(
            String id, Map<String, List<PartitionCommit>> byTopic) {
        var image = link.image();
        var commits = new ArrayList<TopicCommits>();
        byTopic.forEach((name, partitions) -> {
            var topic = image.topic(name);
            if (topic != null) {
                commits.add(new TopicCommits(topic.id(), name, partitions));
            }
        });
        return link.submit(
                new CommitOffsets(
                        id,
                        link.clock().wallMs(),
                        OffsetAndMetadata.COPIED,
                        commits,
                        MetadataCommand.ANY_COORDINATOR));
    }

    /// Restarts the retention period of the link's copies.
    public void renewCopies() throws LinkException {
        var commits = new ArrayList<CompletableFuture<Outcome>>();
        for (var id : consumerGroups()) {
            var copies = new HashMap<String, List<PartitionCommit>>();
            committed(id)
                    .forEach((partition, offset) -> {
                        if (offset.isCopied()) {
                            copies.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                                    .add(
                                            new PartitionCommit(
                                                    partition.partition(),
                                                    offset.offset(),
                                                    offset.leaderEpoch(),
                                                    offset.metadata()));
                        }
                    });
            if (!copies.isEmpty() && !hasMembers(id)) {
                commits.add(commitCopies(id, copies));
            }
        }
        for (var commit : commits) {
            LinkContext.await(commit);
        }
    }
}
