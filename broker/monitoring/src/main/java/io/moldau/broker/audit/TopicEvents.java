package io.moldau.broker.audit;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.audit.RequestDescriber.Pending;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicTrash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.jspecify.annotations.Nullable;

/// Describes the creation and deletion of topics, partitions and records.
record TopicEvents(Supplier<ClusterImage> image) {
    static List<AuditEvent> create(
            CreateTopicsRequestData request, CreateTopicsResponseData response) {
        var events = new ArrayList<AuditEvent>();
        for (var result : response.topics()) {
            var topic = request.topics().find(result.name());
            var event = AuditEvent.of("TOPIC", result.name(), result.errorCode());
            boolean isPlaced = result.numPartitions() > 0;
            event.with("topicId", request.validateOnly() ? null : idOrNull(result.topicId()))
                    .with(
                            "partitionCount",
                            isPlaced ? result.numPartitions() : topic.numPartitions())
                    .with(
                            "replicationFactor",
                            isPlaced ? result.replicationFactor() : topic.replicationFactor());
            var configs = new RedactedConfigs(ConfigResource.Type.TOPIC, event.result());
            if (topic.configs().find(TopicTrash.UNDELETE_CONFIG) != null) {
                event.with("undelete", true);
            } else {
                topic.configs()
                        .forEach(config -> configs.add(config.name(), OpType.SET, config.value()));
            }
            events.add(configs.addTo(event).validateOnly(request.validateOnly()));
        }
        return events;
    }

    Pending<DeleteTopicsResponseData> delete(
            RequestContext context, DeleteTopicsRequestData request) {
        var before = image.get();
        return new Pending<>(
                context.apiKey().name,
                response ->
                        response.responses().stream()
                                .map(result -> {
                                    var name =
                                            result.name() == null
                                                    ? before.topicName(result.topicId())
                                                    : result.name();
                                    return AuditEvent.of("TOPIC", name, result.errorCode())
                                            .with("topicId", idOrNull(result.topicId()));
                                })
                                .toList());
    }

    private static @Nullable Uuid idOrNull(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? null : id;
    }

    static List<AuditEvent> createPartitions(
            CreatePartitionsRequestData request, CreatePartitionsResponseData response) {
        return response.results().stream()
                .map(result ->
                        AuditEvent.of("TOPIC", result.name(), result.errorCode())
                                .with(
                                        "partitionCount",
                                        request.topics().find(result.name()).count())
                                .validateOnly(request.validateOnly()))
                .toList();
    }

    static List<AuditEvent> deleteRecords(
            DeleteRecordsRequestData request, DeleteRecordsResponseData response) {
        var events = new PartitionEvents();
        for (var topic : response.topics()) {
            topic.partitions()
                    .forEach(each ->
                            events.addResult(
                                    topic.name(), each.partitionIndex(), each.errorCode()));
        }
        for (var topic : request.topics()) {
            var results = response.topics().find(topic.name());
            for (var partition : topic.partitions()) {
                long startOffset =
                        results.partitions().find(partition.partitionIndex()).lowWatermark();
                events.addChange(
                        topic.name(),
                        partition.partitionIndex(),
                        startOffset < 0 ? partition.offset() : startOffset);
            }
        }
        return events.ofTopics();
    }
}
