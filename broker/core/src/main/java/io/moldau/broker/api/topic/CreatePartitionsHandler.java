package io.moldau.broker.api.topic;

import io.moldau.broker.api.DryRun;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `CreatePartitions`, API key 37, versions 0–3.
///
/// The partition count of a topic can only increase (KIP-195).
///
/// - v2: flexible versions
/// - v3: THROTTLING_QUOTA_EXCEEDED if the client exceeds `controller_mutation_rate` (KIP-599)
public record CreatePartitionsHandler(MetadataAccess metadata)
        implements RequestHandler<CreatePartitionsRequestData, CreatePartitionsResponseData> {
    @Override
    public CompletableFuture<CreatePartitionsResponseData> handle(
            RequestContext context, CreatePartitionsRequestData request) {
        var quota = context.connection().mutationQuota();
        return Futures.offloadIfMany(
                context, request.topics().size(), () -> addPartitionsToAll(request, quota));
    }

    private CompletableFuture<CreatePartitionsResponseData> addPartitionsToAll(
            CreatePartitionsRequestData request, MutationQuota quota) {
        var dryRun = request.validateOnly() ? metadata.placementDryRun() : null;
        var names = new HashSet<String>();
        var futures = new ArrayList<CompletableFuture<CreatePartitionsTopicResult>>();
        for (var requested : request.topics()) {
            if (names.add(requested.name())) {
                futures.add(
                        request.topics().findAll(requested.name()).size() > 1
                                ? CompletableFuture.completedFuture(duplicate(requested.name()))
                                : addPartitions(requested, dryRun, quota));
            }
        }
        return Futures.inOrder(futures)
                .thenApply(results -> new CreatePartitionsResponseData().setResults(results));
    }

    private CompletableFuture<CreatePartitionsTopicResult> addPartitions(
            CreatePartitionsTopic requested, @Nullable DryRun dryRun, MutationQuota quota) {
        var links = metadata.image().links();
        if (links.pairLink() == null && links.isCopy(requested.name())) {
            return CompletableFuture.completedFuture(
                    topicError(
                            requested.name(),
                            Errors.POLICY_VIOLATION,
                            "The topic is a read-only copy that a cluster link fills: add the partitions in the link's source."));
        }
        if (requested.assignments() != null && requested.assignments().isEmpty()) {
            return CompletableFuture.completedFuture(
                    topicError(
                            requested.name(),
                            Errors.INVALID_REPLICA_ASSIGNMENT,
                            "The replica assignment must not be empty."));
        }
        List<List<Integer>> assignment =
                requested.assignments() == null
                        ? List.of()
                        : requested.assignments().stream()
                                .map(replicas -> List.copyOf(replicas.brokerIds()))
                                .toList();
        var command =
                new CreatePartitions(
                        requested.name(),
                        requested.count(),
                        assignment,
                        ThreadLocalRandom.current().nextLong(),
                        !assignment.isEmpty());
        var pendingOutcome =
                dryRun != null
                        ? CompletableFuture.completedFuture(dryRun.apply(command))
                        : metadata.submitWithinQuota(quota, addedPartitions(requested), command);
        return pendingOutcome.thenApply(outcome -> result(requested.name(), outcome));
    }

    private int addedPartitions(CreatePartitionsTopic requested) {
        var topic = metadata.image().topic(requested.name());
        return topic == null || requested.count() < 0
                ? 0
                : requested.count() - topic.partitions().size();
    }

    private static CreatePartitionsTopicResult result(String name, Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, var message)
                ? topicError(name, error, message)
                : new CreatePartitionsTopicResult().setName(name);
    }

    private static CreatePartitionsTopicResult duplicate(String name) {
        return topicError(
                name,
                Errors.INVALID_REQUEST,
                "The request contains the topic %s more than once.".formatted(name));
    }

    private static CreatePartitionsTopicResult topicError(
            String name, Errors error, String message) {
        return new CreatePartitionsTopicResult()
                .setName(name)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public CreatePartitionsResponseData errorResponse(
            CreatePartitionsRequestData request, Errors error, String message) {
        var response = new CreatePartitionsResponseData();
        request.topics().stream()
                .map(CreatePartitionsTopic::name)
                .distinct()
                .forEach(name -> response.results().add(topicError(name, error, message)));
        return response;
    }
}
