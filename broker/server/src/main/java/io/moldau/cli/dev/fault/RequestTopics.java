package io.moldau.cli.dev.fault;

import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Finds the topics that a request names, by name or by id.
final class RequestTopics {
    /// The APIs for which [#of] finds topics.
    static final List<ApiKeys> APIS =
            List.of(
                    ApiKeys.PRODUCE,
                    ApiKeys.FETCH,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.METADATA,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.OFFSET_FETCH,
                    ApiKeys.CREATE_TOPICS,
                    ApiKeys.DELETE_TOPICS,
                    ApiKeys.DELETE_RECORDS,
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.CREATE_PARTITIONS,
                    ApiKeys.SHARE_ACKNOWLEDGE);

    private RequestTopics() {}

    static List<String> of(ApiMessage request, ClusterImage image) {
        return names(request, image).filter(Objects::nonNull).toList();
    }

    private static Stream<String> names(ApiMessage request, ClusterImage image) {
        return switch (request) {
            case ProduceRequestData data ->
                    data.topicData().stream()
                            .map(topic -> name(topic.name(), topic.topicId(), image));
            case FetchRequestData data ->
                    data.topics().stream()
                            .map(topic -> name(topic.topic(), topic.topicId(), image));
            case ListOffsetsRequestData data -> data.topics().stream().map(topic -> topic.name());
            case MetadataRequestData data ->
                    stream(data.topics()).map(topic -> name(topic.name(), topic.topicId(), image));
            case OffsetCommitRequestData data ->
                    data.topics().stream().map(topic -> name(topic.name(), topic.topicId(), image));
            case OffsetFetchRequestData data ->
                    Stream.concat(
                            stream(data.topics()).map(topic -> topic.name()),
                            data.groups().stream()
                                    .flatMap(group -> stream(group.topics()))
                                    .map(topic -> name(topic.name(), topic.topicId(), image)));
            case CreateTopicsRequestData data -> data.topics().stream().map(topic -> topic.name());
            case DeleteTopicsRequestData data ->
                    Stream.concat(
                            data.topicNames().stream(),
                            data.topics().stream()
                                    .map(topic -> name(topic.name(), topic.topicId(), image)));
            case DeleteRecordsRequestData data -> data.topics().stream().map(topic -> topic.name());
            case AddPartitionsToTxnRequestData data ->
                    data.v3AndBelowTopics().stream().map(topic -> topic.name());
            case TxnOffsetCommitRequestData data ->
                    data.topics().stream().map(topic -> name(topic.name(), topic.topicId(), image));
            case CreatePartitionsRequestData data ->
                    data.topics().stream().map(topic -> topic.name());
            case ShareAcknowledgeRequestData data ->
                    data.topics().stream().map(topic -> image.topicName(topic.topicId()));
            default -> Stream.empty();
        };
    }

    private static <T> Stream<T> stream(@Nullable Collection<T> elements) {
        return elements == null ? Stream.empty() : elements.stream();
    }

    private static @Nullable String name(@Nullable String name, Uuid id, ClusterImage image) {
        return name == null || name.isEmpty() ? image.topicName(id) : name;
    }
}
