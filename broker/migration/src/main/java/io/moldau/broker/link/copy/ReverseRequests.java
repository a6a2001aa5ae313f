package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import io.moldau.metadata.link.Links;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// The requests with which a reversed link writes to one broker of the source.
record ReverseRequests(ClusterClient client, HostPort broker) {
    /// Later versions identify topics by ID or imply transactions.
    private static final int PRODUCE_VERSION = 11;

    private static final int MARKERS_VERSION = 1;
    private static final short ACKS_ALL = -1;
    private static final int PRODUCE_TIMEOUT_MS = 10_000;

    record Markers(
            TopicPartition partition, short producerEpoch, int coordinatorEpoch, int count) {}

    /// What the source knows of the link's producer ID. A number that it does not know is -1.
    record ProducerState(short errorCode, int epoch, int lastSequence, int coordinatorEpoch) {
        static final ProducerState NONE = new ProducerState(Errors.NONE.code(), -1, -1, -1);
    }

    Map<TopicPartition, ProducerState> describeProducer(Collection<TopicPartition> partitions)
            throws IOException {
        var byTopic = new HashMap<String, TopicRequest>();
        for (var partition : partitions) {
            byTopic.computeIfAbsent(partition.topic(), name -> new TopicRequest().setName(name))
                    .partitionIndexes()
                    .add(partition.partition());
        }
        var request = new DescribeProducersRequestData();
        byTopic.values().forEach(request.topics()::add);
        var states = new HashMap<TopicPartition, ProducerState>();
        for (var topic :
                client.send(broker, request, 0, DescribeProducersResponseData.class).topics()) {
            for (var each : topic.partitions()) {
                var state =
                        each.activeProducers().stream()
                                .filter(known -> known.producerId() == Links.REVERSE_PRODUCER_ID)
                                .findFirst()
                                .map(known ->
                                        new ProducerState(
                                                each.errorCode(),
                                                known.producerEpoch(),
                                                known.lastSequence(),
                                                known.coordinatorEpoch()))
                                .orElse(new ProducerState(each.errorCode(), -1, -1, -1));
                states.put(new TopicPartition(topic.name(), each.partitionIndex()), state);
            }
        }
        return states;
    }

    Map<TopicPartition, PartitionProduceResponse> produce(Map<TopicPartition, ByteBuffer> batches)
            throws IOException {
        var byTopic = new HashMap<String, TopicProduceData>();
        batches.forEach((partition, batch) ->
                byTopic.computeIfAbsent(
                                partition.topic(), name -> new TopicProduceData().setName(name))
                        .partitionData()
                        .add(
                                new PartitionProduceData()
                                        .setIndex(partition.partition())
                                        .setRecords(MemoryRecords.readableRecords(batch))));
        var request = new ProduceRequestData().setAcks(ACKS_ALL).setTimeoutMs(PRODUCE_TIMEOUT_MS);
        byTopic.values().forEach(request.topicData()::add);
        var results = new HashMap<TopicPartition, PartitionProduceResponse>();
        for (var topic :
                client.send(broker, request, PRODUCE_VERSION, ProduceResponseData.class)
                        .responses()) {
            for (var each : topic.partitionResponses()) {
                results.put(new TopicPartition(topic.name(), each.index()), each);
            }
        }
        return results;
    }

    /// Writes abort markers and returns the errors. Kafka keeps only one result per producer ID, so
    /// a partition without an error may still have failed.
    Map<TopicPartition, Short> writeMarkers(List<Markers> partitions) throws IOException {
        var request = new WriteTxnMarkersRequestData();
        for (var each : partitions) {
            var topic =
                    new WritableTxnMarkerTopic()
                            .setName(each.partition().topic())
                            .setPartitionIndexes(List.of(each.partition().partition()));
            var marker =
                    new WritableTxnMarker()
                            .setProducerId(Links.REVERSE_PRODUCER_ID)
                            .setProducerEpoch(each.producerEpoch())
                            .setCoordinatorEpoch(each.coordinatorEpoch())
                            .setTransactionResult(false)
                            .setTopics(List.of(topic));
            for (int i = 0; i < each.count(); i++) {
                request.markers().add(marker);
            }
        }
        var response =
                client.send(broker, request, MARKERS_VERSION, WriteTxnMarkersResponseData.class);
        var errors = new HashMap<TopicPartition, Short>();
        for (var marker : response.markers()) {
            for (var topic : marker.topics()) {
                for (var each : topic.partitions()) {
                    if (each.errorCode() != Errors.NONE.code()) {
                        errors.put(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                each.errorCode());
                    }
                }
            }
        }
        return errors;
    }
}
