package io.moldau.broker.api.topic;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `AlterPartitionReassignments`, API key 45, versions 0–1.
///
/// - v1: whether the replication factor may change (KIP-860)
///
/// The response is sent when the reassignment is committed, not when the replicas have been copied;
/// ListPartitionReassignments shows the reassignments in progress. A null replica list cancels a
/// reassignment.
public record AlterPartitionReassignmentsHandler(MetadataAccess metadata)
        implements RequestHandler<
                AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData> {
    @Override
    public CompletableFuture<AlterPartitionReassignmentsResponseData> handle(
            RequestContext context, AlterPartitionReassignmentsRequestData request) {
        var reassignments = new ArrayList<Reassignment>();
        var rejections = new ArrayList<@Nullable ItemResult>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var rejection =
                        request.allowReplicationFactorChange()
                                ? null
                                : checkReplicationFactor(topic.name(), partition);
                if (rejection == null) {
                    reassignments.add(
                            new Reassignment(
                                    topic.name(),
                                    partition.partitionIndex(),
                                    partition.replicas()));
                }
                rejections.add(rejection);
            }
        }
        return metadata.submit(new AlterReassignments(reassignments, true))
                .thenApply(outcome -> response(request, outcome, rejections));
    }

    /// Returns an error if the reassignment would change the replication factor, otherwise null.
    private @Nullable ItemResult checkReplicationFactor(
            String topic, ReassignablePartition requested) {
        var partition = metadata.image().partition(topic, requested.partitionIndex());
        if (partition == null
                || requested.replicas() == null
                || !isValidReplicaList(requested.replicas())) {
            return null;
        }
        int currentFactor = partition.targetReplicas().size();
        int requestedFactor = requested.replicas().size();
        return currentFactor == requestedFactor
                ? null
                : new ItemResult(
                        Errors.INVALID_REPLICATION_FACTOR,
                        "The replication factor of %s-%s would change from %s to %s, which the request does not allow."
                                .formatted(
                                        topic,
                                        requested.partitionIndex(),
                                        currentFactor,
                                        requestedFactor));
    }

    /// An invalid replica list is left for the metadata state machine to reject, whatever its
    /// length.
    private boolean isValidReplicaList(List<Integer> replicas) {
        return !replicas.isEmpty()
                && Set.copyOf(replicas).size() == replicas.size()
                && metadata.image().nodes().keySet().containsAll(replicas);
    }

    private AlterPartitionReassignmentsResponseData response(
            AlterPartitionReassignmentsRequestData request,
            Outcome outcome,
            List<@Nullable ItemResult> rejections) {
        return switch (outcome) {
            case Outcome.Rejected(var error, var message) -> errorResponse(request, error, message);
            case Outcome.PartitionOutcomes(var partitionResults) -> {
                // Results are matched by position, because a request may repeat a partition.
                var applied =
                        partitionResults.stream()
                                .map(result -> new ItemResult(result.error(), result.message()))
                                .iterator();
                var results =
                        rejections.stream()
                                .map(rejection -> rejection == null ? applied.next() : rejection);
                yield response(request, results.iterator());
            }
            case Outcome.Accepted other ->
                    throw new IllegalStateException(
                            "unexpected outcome of a reassignment: " + other);
        };
    }

    private static AlterPartitionReassignmentsResponseData response(
            AlterPartitionReassignmentsRequestData request, Iterator<ItemResult> results) {
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setErrorMessage(null)
                        .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        for (var topic : request.topics()) {
            var topicResponse = new ReassignableTopicResponse().setName(topic.name());
            for (var partition : topic.partitions()) {
                topicResponse.partitions().add(partitionResponse(partition, results.next()));
            }
            response.responses().add(topicResponse);
        }
        return response;
    }

    private static ReassignablePartitionResponse partitionResponse(
            ReassignablePartition partition, ItemResult result) {
        return new ReassignablePartitionResponse()
                .setPartitionIndex(partition.partitionIndex())
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message());
    }

    @Override
    public AlterPartitionReassignmentsResponseData errorResponse(
            AlterPartitionReassignmentsRequestData request, Errors error, String message) {
        var result = new ItemResult(error, message);
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(message);
        for (var topic : request.topics()) {
            var topicResponse = new ReassignableTopicResponse().setName(topic.name());
            topic.partitions()
                    .forEach(partition ->
                            topicResponse.partitions().add(partitionResponse(partition, result)));
            response.responses().add(topicResponse);
        }
        return response;
    }
}
