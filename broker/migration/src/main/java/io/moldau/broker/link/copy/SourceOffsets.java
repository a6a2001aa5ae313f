package io.moldau.broker.link.copy;

import io.moldau.broker.link.client.ClusterClient;
import io.moldau.broker.link.client.RemoteMetadata.Leader;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Looks up offsets on one broker of the source, in the leader epochs of the partitions.
final class SourceOffsets {
    private static final int LIST_OFFSETS_VERSION = 6;
    private static final int EPOCH_VERSION = 4;
    private static final int CONSUMER_REPLICA_ID = -1;

    record Result(short errorCode, long offset, int epoch) {
        private static final Result MISSING =
                new Result(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), -1, -1);

        boolean isError() {
            return errorCode != Errors.NONE.code();
        }
    }

    private final Map<TopicPartition, Result> results = new HashMap<>();

    private SourceOffsets() {}

    Result of(SourcePartition partition) {
        return results.getOrDefault(partition.name(), Result.MISSING);
    }

    /// @param timestamp the constant for the log start offset or the high watermark
    static SourceOffsets list(
            ClusterClient client,
            HostPort broker,
            Collection<? extends SourcePartition> partitions,
            long timestamp)
            throws IOException {
        return list(
                client,
                broker,
                partitions,
                timestamp,
                new ListOffsetsRequestData().setReplicaId(CONSUMER_REPLICA_ID));
    }

    private static SourceOffsets list(
            ClusterClient client,
            HostPort broker,
            Collection<? extends SourcePartition> partitions,
            long timestamp,
            ListOffsetsRequestData request)
            throws IOException {
        for (var topic : byTopic(partitions).entrySet()) {
            var query = new ListOffsetsTopic().setName(topic.getKey());
            for (var each : topic.getValue()) {
                query.partitions()
                        .add(
                                new ListOffsetsPartition()
                                        .setPartitionIndex(each.name().partition())
                                        .setCurrentLeaderEpoch(each.leader().epoch())
                                        .setTimestamp(timestamp));
            }
            request.topics().add(query);
        }

        var response =
                client.send(broker, request, LIST_OFFSETS_VERSION, ListOffsetsResponseData.class);
        var offsets = new SourceOffsets();
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                offsets.results.put(
                        new TopicPartition(topic.name(), each.partitionIndex()),
                        new Result(each.errorCode(), each.offset(), each.leaderEpoch()));
            }
        }
        return offsets;
    }

    /// Returns the last stable offsets.
    static SourceOffsets stableEnds(
            ClusterClient client, HostPort broker, Collection<? extends SourcePartition> partitions)
            throws IOException {
        return list(
                client,
                broker,
                partitions,
                ListOffsetsRequest.LATEST_TIMESTAMP,
                new ListOffsetsRequestData()
                        .setReplicaId(CONSUMER_REPLICA_ID)
                        .setIsolationLevel(IsolationLevel.READ_COMMITTED.id()));
    }

    /// Returns the log start offset of one partition.
    static long logStart(ClusterClient client, Leader leader, TopicPartition name)
            throws IOException {
        var partition = new SourcePartition.Located(name, leader);
        long earliest = ListOffsetsRequest.EARLIEST_TIMESTAMP;
        var result = list(client, leader.address(), List.of(partition), earliest).of(partition);
        if (result.isError()) {
            throw new IOException(
                    "the source responded with " + ClusterClient.describe(result.errorCode()));
        }
        return result.offset();
    }

    /// Returns the log end offsets, which include uncommitted records.
    static SourceOffsets logEnds(
            ClusterClient client, HostPort broker, Collection<? extends SourcePartition> partitions)
            throws IOException {
        return epochEnds(client, broker, partitions, each -> each.leader().epoch());
    }

    /// Returns where a leader epoch ends in each partition (KIP-320).
    ///
    /// Kafka forgets the epochs without records when it moves a log to another directory, even the
    /// current one. For an epoch above all that it knows, the result is the log end offset, with
    /// epoch -1.
    static <P extends SourcePartition> SourceOffsets epochEnds(
            ClusterClient client, HostPort broker, Collection<P> partitions, ToIntFunction<P> epoch)
            throws IOException {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(CONSUMER_REPLICA_ID);
        for (var topic : byTopic(partitions).entrySet()) {
            var query = new OffsetForLeaderTopic().setTopic(topic.getKey());
            for (var each : topic.getValue()) {
                query.partitions()
                        .add(
                                new OffsetForLeaderPartition()
                                        .setPartition(each.name().partition())
                                        .setCurrentLeaderEpoch(each.leader().epoch())
                                        .setLeaderEpoch(epoch.applyAsInt(each)));
            }
            request.topics().add(query);
        }
        var response =
                client.send(broker, request, EPOCH_VERSION, OffsetForLeaderEpochResponseData.class);
        var offsets = new SourceOffsets();
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                offsets.results.put(
                        new TopicPartition(topic.topic(), each.partition()),
                        new Result(each.errorCode(), each.endOffset(), each.leaderEpoch()));
            }
        }
        var unknown =
                partitions.stream()
                        .filter(each ->
                                !offsets.of(each).isError() && offsets.of(each).offset() < 0)
                        .toList();
        if (!unknown.isEmpty()) {
            // With this replica ID, Kafka does not stop at the high watermark.
            var ends =
                    list(
                            client,
                            broker,
                            unknown,
                            ListOffsetsRequest.LATEST_TIMESTAMP,
                            new ListOffsetsRequestData()
                                    .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID));
            for (var each : unknown) {
                var end = ends.of(each);
                offsets.results.put(each.name(), new Result(end.errorCode(), end.offset(), -1));
            }
        }
        return offsets;
    }

    static <P extends SourcePartition> Map<String, List<P>> byTopic(Collection<P> partitions) {
        return partitions.stream().collect(Collectors.groupingBy(each -> each.name().topic()));
    }
}
