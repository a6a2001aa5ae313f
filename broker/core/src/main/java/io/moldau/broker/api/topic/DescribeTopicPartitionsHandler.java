package io.moldau.broker.api.topic;

import io.moldau.broker.api.AuthorizedOperations;
import io.moldau.broker.api.KeyedCollections;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReachableNodes;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TopicNameRules;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeTopicPartitions`, API key 75, version 0.
///
/// Returns paginated metadata, including the eligible leader replicas (KIP-966). Topics are sorted
/// by name, and a page has as many partitions as the client requests, up to the broker's limit. The
/// cursor is the first partition that did not fit. An empty topic list means all topics.
///
/// @param partitionsMax `max.request.partition.size.limit`
public record DescribeTopicPartitionsHandler(
        MetadataAccess metadata, NodeAddresses addresses, int partitionsMax)
        implements RequestHandler<
                DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> {
    @Override
    public CompletableFuture<DescribeTopicPartitionsResponseData> handle(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        var image = metadata.image();
        var names = namesOf(request, image);
        var cursor = request.cursor();
        if (cursor == null) {
            return CompletableFuture.completedFuture(
                    page(context, request, image, names.iterator(), 0, ""));
        }
        var rest = names.tailSet(cursor.topicName());
        if (cursor.partitionIndex() < 0 || (rest.isEmpty() && !names.isEmpty())) {
            return reject(request, Errors.INVALID_REQUEST, "The cursor is invalid.");
        }
        return CompletableFuture.completedFuture(
                page(
                        context,
                        request,
                        image,
                        rest.iterator(),
                        cursor.partitionIndex(),
                        cursor.topicName()));
    }

    private static NavigableSet<String> namesOf(
            DescribeTopicPartitionsRequestData request, ClusterImage image) {
        if (request.topics().isEmpty()) {
            return image.topicNames();
        }
        var names = new TreeSet<String>();
        request.topics().forEach(topic -> names.add(topic.name()));
        return names;
    }

    /// @param startPartition the first partition to return of the topic `startTopic`; other topics
    ///   start at partition 0
    private DescribeTopicPartitionsResponseData page(
            RequestContext context,
            DescribeTopicPartitionsRequestData request,
            ClusterImage image,
            Iterator<String> names,
            int startPartition,
            String startTopic) {
        var nodes = new ReachableNodes(image, addresses, context);
        var response = new DescribeTopicPartitionsResponseData();
        response.topics().clear(KeyedCollections.capacityFor(request.topics().size()));
        int remaining = Math.clamp(request.responsePartitionLimit(), 1, partitionsMax);
        while (names.hasNext()) {
            var name = names.next();
            int from = name.equals(startTopic) ? startPartition : 0;
            if (remaining == 0) {
                return response.setNextCursor(
                        new Cursor().setTopicName(name).setPartitionIndex(from));
            }
            var topic = image.topic(name);
            if (topic == null) {
                response.topics().add(unknown(name));
                continue;
            }
            int end = (int) Math.min(topic.partitions().size(), (long) from + remaining);
            response.topics().add(describe(topic, from, end, nodes));
            remaining -= Math.max(0, end - from);
            if (end < topic.partitions().size()) {
                return response.setNextCursor(
                        new Cursor().setTopicName(name).setPartitionIndex(end));
            }
        }
        return response;
    }

    private static DescribeTopicPartitionsResponseTopic describe(
            TopicImage topic, int from, int end, ReachableNodes nodes) {
        var topicResponse =
                new DescribeTopicPartitionsResponseTopic()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setIsInternal(topic.internal())
                        .setTopicAuthorizedOperations(AuthorizedOperations.TOPIC);
        for (int i = from; i < end; i++) {
            var partition = topic.partitions().get(i);
            topicResponse
                    .partitions()
                    .add(
                            new DescribeTopicPartitionsResponsePartition()
                                    .setErrorCode(nodes.leaderError(partition).code())
                                    .setPartitionIndex(i)
                                    .setLeaderId(nodes.leaderOf(partition))
                                    .setLeaderEpoch(partition.leaderEpoch())
                                    .setReplicaNodes(partition.replicas())
                                    .setIsrNodes(partition.isr())
                                    .setEligibleLeaderReplicas(partition.elr())
                                    .setLastKnownElr(partition.lastKnownElr())
                                    .setOfflineReplicas(nodes.offlineReplicas(partition)));
        }
        return topicResponse;
    }

    private static DescribeTopicPartitionsResponseTopic unknown(String name) {
        var topicResponse =
                topicError(name, TopicNameRules.unknownTopicError(name))
                        .setIsInternal(Topic.isInternal(name));
        return name.isEmpty()
                ? topicResponse
                : topicResponse.setTopicAuthorizedOperations(AuthorizedOperations.TOPIC);
    }

    private static DescribeTopicPartitionsResponseTopic topicError(String name, Errors error) {
        return new DescribeTopicPartitionsResponseTopic()
                .setName(name)
                .setErrorCode(error.code())
                .setPartitions(List.of());
    }

    @Override
    public DescribeTopicPartitionsResponseData errorResponse(
            DescribeTopicPartitionsRequestData request, Errors error, String message) {
        var response = new DescribeTopicPartitionsResponseData();
        request.topics().stream()
                .map(topic -> topic.name())
                .distinct()
                .forEach(name -> response.topics().add(topicError(name, error)));
        return response;
    }
}
