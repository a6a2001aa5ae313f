package io.moldau.broker.api;

import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `AlterPartitionReassignments`, API key 45, versions 0–1.
///
/// - v1: whether the replication factor may change (KIP-860)
///
/// The response is sent when the reassignment is committed, not when the replicas have been copied;
/// ListPartitionReassignments shows the reassignments in progress. A null replica list cancels a
/// reassignment.
public final class AlterPartitionReassignmentsHandler
        implements RequestHandler<
                AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData> {
    private final MetadataAccess metadata;

    public AlterPartitionReassignmentsHandler(MetadataAccess metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
    }

    @Override
    public CompletableFuture<AlterPartitionReassignmentsResponseData> handle(
            RequestContext context, AlterPartitionReassignmentsRequestData request) {
        var moves = new ArrayList<Reassignment>();
        var sizes = new HashMap<TopicPartition, Reply>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var refusal =
                        request.allowReplicationFactorChange()
                                ? null
                                : otherSize(topic.name(), partition);
                if (refusal == null) {
                    moves.add(
                            new Reassignment(
                                    topic.name(),
                                    partition.partitionIndex(),
                                    partition.replicas()));
                } else {
                    sizes.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()), refusal);
                }
            }
        }
        return metadata.submit(new AlterReassignments(moves))
                .thenApply(outcome -> response(request, outcome, sizes));
    }

    /// Returns an error if the reassignment would change the replication factor, otherwise null.
    private @Nullable Reply otherSize(String topic, ReassignablePartition wish) {
        var partition = metadata.image().partition(topic, wish.partitionIndex());
        if (partition == null || wish.replicas() == null || !areNodes(wish.replicas())) {
            return null;
        }
        int present = partition.targetReplicas().size();
        int wished = wish.replicas().size();
        return present == wished
                ? null
                : new Reply(
                        Errors.INVALID_REPLICATION_FACTOR,
                        "The replication factor of %s-%s would change from %s to %s, which the request does not allow."
                                .formatted(topic, wish.partitionIndex(), present, wished));
    }

    /// An invalid replica list is left for the metadata state machine to reject, whatever its
    /// length.
    private boolean areNodes(List<Integer> replicas) {
        return !replicas.isEmpty()
                && Set.copyOf(replicas).size() == replicas.size()
                && metadata.image().nodes().keySet().containsAll(replicas);
    }

    private AlterPartitionReassignmentsResponseData response(
            AlterPartitionReassignmentsRequestData request,
            Outcome outcome,
            Map<TopicPartition, Reply> refusedBefore) {
        return switch (outcome) {
            case Outcome.Refused(var error, var message) -> errorResponse(request, error, message);
            case Outcome.PartitionsAnswered(var answers) -> {
                var replies = new HashMap<>(refusedBefore);
                for (var answer : answers) {
                    replies.put(
                            new TopicPartition(answer.topic(), answer.partition()),
                            new Reply(answer.error(), answer.message()));
                }
                yield response(request, replies);
            }
            case Outcome.Accepted other ->
                    throw new IllegalStateException("unexpected outcome of a reassignment: " + other);
        };
    }

    private static AlterPartitionReassignmentsResponseData response(
            AlterPartitionReassignmentsRequestData request, Map<TopicPartition, Reply> replies) {
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setErrorMessage(null)
                        .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        for (var topic : request.topics()) {
            var topicResponse = new ReassignableTopicResponse().setName(topic.name());
            for (var partition : topic.partitions()) {
                var key = new TopicPartition(topic.name(), partition.partitionIndex());
                topicResponse.partitions().add(answer(partition, replies.get(key)));
            }
            response.responses().add(topicResponse);
        }
        return response;
    }

    private static ReassignablePartitionResponse answer(
            ReassignablePartition partition, Reply reply) {
        return new ReassignablePartitionResponse()
                .setPartitionIndex(partition.partitionIndex())
                .setErrorCode(reply.error().code())
                .setErrorMessage(reply.message());
    }

    @Override
    public AlterPartitionReassignmentsResponseData errorResponse(
            AlterPartitionReassignmentsRequestData request, Errors error, String message) {
        var reply = new Reply(error, message);
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(message);
        for (var topic : request.topics()) {
            var refused = new ReassignableTopicResponse().setName(topic.name());
            topic.partitions()
                    .forEach(partition -> refused.partitions().add(answer(partition, reply)));
            response.responses().add(refused);
        }
        return response;
    }
}
