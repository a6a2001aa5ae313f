package io.moldau.broker.api.topic;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;

/// `ListPartitionReassignments`, API key 46, version 0 (KIP-455).
///
/// Returns the reassignments in progress, for the requested partitions or for all. Partitions
/// without a reassignment are omitted. `kafka-topics --describe` sends this request for every topic
/// that it shows.
public record ListPartitionReassignmentsHandler(MetadataAccess metadata)
        implements RequestHandler<
                ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {
    @Override
    public CompletableFuture<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        var image = metadata.image();
        var response = new ListPartitionReassignmentsResponseData().setErrorMessage(null);
        if (request.topics() == null) {
            for (var topic : image.topics()) {
                int count = topic.partitions().size();
                add(response, topic.name(), IntStream.range(0, count), image);
            }
        } else {
            for (ListPartitionReassignmentsTopics topic : request.topics()) {
                var indexes = topic.partitionIndexes().stream().mapToInt(index -> index);
                add(response, topic.name(), indexes, image);
            }
        }
        return CompletableFuture.completedFuture(response);
    }

    private static void add(
            ListPartitionReassignmentsResponseData response,
            String topic,
            IntStream indexes,
            ClusterImage image) {
        var topicResponse = new OngoingTopicReassignment().setName(topic);
        indexes.forEach(index -> {
            var partition = image.partition(topic, index);
            if (partition != null && partition.reassigning()) {
                topicResponse.partitions().add(describe(index, partition));
            }
        });
        if (!topicResponse.partitions().isEmpty()) {
            response.topics().add(topicResponse);
        }
    }

    private static OngoingPartitionReassignment describe(int index, PartitionImage partition) {
        return new OngoingPartitionReassignment()
                .setPartitionIndex(index)
                .setReplicas(partition.replicas())
                .setAddingReplicas(partition.addingReplicas())
                .setRemovingReplicas(partition.removingReplicas());
    }

    @Override
    public ListPartitionReassignmentsResponseData errorResponse(
            ListPartitionReassignmentsRequestData request, Errors error, String message) {
        var response =
                new ListPartitionReassignmentsResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(message);
        if (request.topics() != null) {
            for (var topic : request.topics()) {
                var topicResponse = new OngoingTopicReassignment().setName(topic.name());
                topic.partitionIndexes()
                        .forEach(index ->
                                topicResponse
                                        .partitions()
                                        .add(
                                                new OngoingPartitionReassignment()
                                                        .setPartitionIndex(index)));
                response.topics().add(topicResponse);
            }
        }
        return response;
    }
}
