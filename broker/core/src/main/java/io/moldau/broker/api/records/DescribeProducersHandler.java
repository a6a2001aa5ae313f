package io.moldau.broker.api.records;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TopicNameRules;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.MappedList;
import io.moldau.log.producer.ProducerView;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeProducers`, API key 61, version 0.
///
/// Returns the producer state of a partition (KIP-664).
public record DescribeProducersHandler(ReplicaManager replicaManager)
        implements RequestHandler<DescribeProducersRequestData, DescribeProducersResponseData> {
    @Override
    public CompletableFuture<DescribeProducersResponseData> handle(
            RequestContext context, DescribeProducersRequestData request) {
        var topics = new ArrayList<CompletableFuture<TopicResponse>>();
        for (var topic : request.topics()) {
            var futures = new ArrayList<CompletableFuture<PartitionResponse>>();
            for (int index : topic.partitionIndexes()) {
                futures.add(describe(new TopicPartition(topic.name(), index)));
            }
            topics.add(
                    Futures.inOrder(futures)
                            .thenApply(results ->
                                    new TopicResponse()
                                            .setName(topic.name())
                                            .setPartitions(results)));
        }
        return Futures.inOrder(topics)
                .thenApply(results -> new DescribeProducersResponseData().setTopics(results));
    }

    private CompletableFuture<PartitionResponse> describe(TopicPartition name) {
        var nameError = TopicNameRules.validate(name.topic());
        if (nameError.isPresent()) {
            return CompletableFuture.completedFuture(
                    partitionError(
                            name.partition(), Errors.INVALID_TOPIC_EXCEPTION, nameError.get()));
        }
        // The admin client may query a specific replica, so followers respond too.
        return switch (replicaManager.findReplica(name, -1)) {
            case PartitionLookup.Found(var partition) ->
                    CompletableFuture.supplyAsync(() -> describe(partition), partition::execute);
            case PartitionLookup.Unavailable(var error, var leader, _) ->
                    CompletableFuture.completedFuture(
                            partitionError(
                                    name.partition(),
                                    error,
                                    error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                                            ? "Unknown partition " + name + "."
                                            : "Partition %s is led by node %s."
                                                    .formatted(name, leader)));
        };
    }

    private static PartitionResponse describe(Partition partition) {
        int index = partition.name().partition();
        return partition.query(
                log ->
                        new PartitionResponse()
                                .setPartitionIndex(index)
                                .setActiveProducers(
                                        new MappedList<>(
                                                log.activeProducers(),
                                                DescribeProducersHandler::state)),
                partitionError(
                        index,
                        Errors.KAFKA_STORAGE_ERROR,
                        "The log of %s cannot be read.".formatted(partition.name())));
    }

    private static ProducerState state(ProducerView producer) {
        return new ProducerState()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.lastTimestampMs())
                .setCoordinatorEpoch(producer.coordinatorEpoch())
                .setCurrentTxnStartOffset(producer.currentTxnStartOffset());
    }

    private static PartitionResponse partitionError(int index, Errors error, String message) {
        return new PartitionResponse()
                .setPartitionIndex(index)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public DescribeProducersResponseData errorResponse(
            DescribeProducersRequestData request, Errors error, String message) {
        var response = new DescribeProducersResponseData();
        for (var topic : request.topics()) {
            var topicResponse = new TopicResponse().setName(topic.name());
            topic.partitionIndexes()
                    .forEach(index ->
                            topicResponse.partitions().add(partitionError(index, error, message)));
            response.topics().add(topicResponse);
        }
        return response;
    }
}
