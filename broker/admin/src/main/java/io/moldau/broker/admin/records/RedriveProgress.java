package io.moldau.broker.admin.records;

import io.moldau.broker.access.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterEntry;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.coordinator.CoordinatorPartition;
import io.moldau.broker.share.DeadLetter;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.PartitionImage;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// How far the dead letters of a share group were sent back. `moldau groups redrive` and this API
/// both keep it as the offsets of [DeadLetter#progressGroup].
final class RedriveProgress {
    private static final String SENDING = "sending ";

    private final ApiCall call;
    private final String progressGroup;
    private final boolean isVisible;

    RedriveProgress(ApiCall call, String group) {
        this.call = call;
        this.progressGroup = DeadLetter.progressGroup(group);
        this.isVisible = !call.describable(ResourceType.GROUP, List.of(progressGroup)).isEmpty();
    }

    /// Returns null if the group has none.
    static @Nullable String deadLetterTopic(ApiCall call, String group) {
        var name =
                call.image()
                        .configs(new ConfigResource(ConfigResource.Type.GROUP, group))
                        .getOrDefault(DeadLetter.TOPIC_CONFIG, "");
        return name.isBlank() ? null : name.strip();
    }

    /// Returns the first offset of a partition of the dead-letter topic that no redrive has
    /// handled.
    long next(TopicPartition partition) {
        var commit = commitOf(partition);
        return commit == null ? 0 : commit.offset();
    }

    /// Throws unless the user may read the dead letters and perform `operation` on their progress.
    void authorize(AclOperation operation, ApiKeys key, String topic) {
        call.authorize(AclOperation.READ, Resource.topic(topic), ApiKeys.FETCH);
        call.authorize(operation, new Resource(ResourceType.GROUP, progressGroup), key);
    }

    /// Whether a redrive has started to send the records at [#next], and has not recorded the
    /// result.
    boolean isSending(TopicPartition partition) {
        var commit = commitOf(partition);
        return commit != null && commit.metadata().startsWith(SENDING);
    }

    private @Nullable OffsetAndMetadata commitOf(TopicPartition partition) {
        return call.cluster()
                .offsets()
                .get(progressGroup, partition.topic(), partition.partition());
    }

    /// Records which dead letters are about to be sent. If the result is never recorded, the
    /// command finds the records that arrived by their timestamp. The format is the command's.
    ///
    /// @param to the offset after the last dead letter
    /// @param destinations at most 10, so that the metadata fits `offset.metadata.max.bytes`
    void commitSending(
            TopicPartition partition,
            long from,
            long to,
            long timestampMs,
            Set<TopicPartition> destinations) {
        var ends = LogOffsets.ends(call, destinations);
        var logEnds =
                destinations.stream()
                        .map(each ->
                                "%s:%s:%s"
                                        .formatted(each.topic(), each.partition(), ends.get(each)))
                        .collect(Collectors.joining(","));
        commit(partition, from, SENDING + "%s %s %s".formatted(to, timestampMs, logEnds));
    }

    void commit(TopicPartition partition, long next) {
        commit(partition, next, "");
    }

    private void commit(TopicPartition partition, long offset, String metadata) {
        var committed =
                new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition.partition())
                        .setCommittedOffset(offset)
                        .setCommittedMetadata(metadata);
        var topic =
                new OffsetCommitRequestTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(committed));
        var request =
                new OffsetCommitRequestData().setGroupId(progressGroup).setTopics(List.of(topic));
        int coordinator =
                CoordinatorPartition.of(progressGroup, call.cluster().image())
                        .map(CoordinatorPartition::node)
                        .filter(node -> node != PartitionImage.NO_LEADER)
                        .orElseThrow(() -> ApiException.of(Errors.COORDINATOR_NOT_AVAILABLE, null));
        var response = call.send(coordinator, request, 9, OffsetCommitResponseData.class);
        ApiException.check(response.topics().getFirst().partitions().getFirst().errorCode(), null);
    }

    DeadLetterEntry describe(DeadLetter letter) {
        var copy = letter.copy();
        var origin = letter.origin();
        return new DeadLetterEntry(
                copy.partition(),
                copy.offset(),
                copy.timestamp(),
                letter.group(),
                origin.partition().topic(),
                origin.partition().partition(),
                origin.offset(),
                letter.deliveryCount(),
                letter.cause(),
                letter.hasContent(),
                isVisible
                        && copy.offset()
                                < next(new TopicPartition(copy.topic(), copy.partition())));
    }
}
