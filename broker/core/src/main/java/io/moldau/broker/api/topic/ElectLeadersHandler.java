package io.moldau.broker.api.topic;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.api.LeadershipCondition;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.PartitionOutcome;
import io.moldau.metadata.TopicPartitions;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;

/// `ElectLeaders`, API key 43, versions 0–2.
///
/// - v0: preferred leader election (KIP-183)
/// - v1: unclean leader election, which may lose records (KIP-460); a top-level error code
/// - v2: flexible versions
///
/// A null topic list means all partitions; the response then omits those that needed no election.
public record ElectLeadersHandler(MetadataAccess metadata)
        implements RequestHandler<ElectLeadersRequestData, ElectLeadersResponseData> {

    @Override
    public CompletableFuture<ElectLeadersResponseData> handle(
            RequestContext context, ElectLeadersRequestData request) {
        var type = type(request.electionType());
        if (type.isEmpty()) {
            return CompletableFuture.completedFuture(
                    errorResponse(
                                    request,
                                    Errors.INVALID_REQUEST,
                                    "Unknown election type %s.".formatted(request.electionType()))
                            .setErrorCode(Errors.INVALID_REQUEST.code()));
        }
        var topics =
                request.topicPartitions() == null
                        ? null
                        : request.topicPartitions().stream()
                                .map(topic ->
                                        new TopicPartitions(topic.topic(), topic.partitions()))
                                .toList();
        return metadata.submit(new ElectLeaders(type.get(), topics))
                .thenCompose(outcome ->
                        type.get() == ElectionType.UNCLEAN
                                        && outcome
                                                instanceof Outcome.PartitionOutcomes(var elections)
                                ? awaitLeaders(context, elections, request.timeoutMs())
                                : CompletableFuture.completedFuture(outcome))
                .thenApply(outcome -> response(request, outcome));
    }

    /// An unclean election ends when the replicas have reported their logs.
    private CompletableFuture<Outcome> awaitLeaders(
            RequestContext context, List<PartitionOutcome> elections, long timeoutMs) {
        return LeadershipCondition.await(
                        metadata,
                        context.connection(),
                        timeoutMs,
                        () -> elections.stream().noneMatch(this::isPending))
                .thenApply(_ -> withTimeouts(elections));
    }

    private Outcome withTimeouts(List<PartitionOutcome> elections) {
        var results =
                elections.stream()
                        .map(each ->
                                isPending(each)
                                        ? new PartitionOutcome(
                                                each.topic(),
                                                each.partition(),
                                                Errors.REQUEST_TIMED_OUT,
                                                "The replicas have not reported their logs yet. The election continues; check their nodes and disks.")
                                        : each);
        return new Outcome.PartitionOutcomes(results.toList());
    }

    private boolean isPending(PartitionOutcome election) {
        var partition = metadata.image().partition(election.topic(), election.partition());
        return election.error() == Errors.NONE && partition != null && partition.isComparingLogs();
    }

    private static Optional<ElectionType> type(byte id) {
        return switch (id) {
            case 0 -> Optional.of(ElectionType.PREFERRED);
            case 1 -> Optional.of(ElectionType.UNCLEAN);
            default -> Optional.empty();
        };
    }

    private ElectLeadersResponseData response(ElectLeadersRequestData request, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected(var error, var message) ->
                    errorResponse(request, error, message).setErrorCode(error.code());
            case Outcome.PartitionOutcomes(var elections) when request.topicPartitions() != null ->
                    inRequestOrder(request, elections.iterator());
            case Outcome.PartitionOutcomes(var elections) -> {
                Map<String, ReplicaElectionResult> results = new LinkedHashMap<>();
                for (var election : elections) {
                    results.computeIfAbsent(
                                    election.topic(),
                                    name -> new ReplicaElectionResult().setTopic(name))
                            .partitionResult()
                            .add(result(election));
                }
                var response = new ElectLeadersResponseData();
                response.replicaElectionResults().addAll(results.values());
                yield response;
            }
            case Outcome.Accepted other ->
                    throw new IllegalStateException(
                            "unexpected outcome of a leader election: " + other);
        };
    }

    /// @param elections has one outcome for each partition of the request
    private static ElectLeadersResponseData inRequestOrder(
            ElectLeadersRequestData request, Iterator<PartitionOutcome> elections) {
        var response = new ElectLeadersResponseData();
        for (var topic : request.topicPartitions()) {
            var results = new ReplicaElectionResult().setTopic(topic.topic());
            topic.partitions()
                    .forEach(_ -> results.partitionResult().add(result(elections.next())));
            response.replicaElectionResults().add(results);
        }
        return response;
    }

    private static PartitionResult result(PartitionOutcome election) {
        return result(election.partition(), new ItemResult(election.error(), election.message()));
    }

    private static PartitionResult result(int index, ItemResult itemResult) {
        return new PartitionResult()
                .setPartitionId(index)
                .setErrorCode(itemResult.error().code())
                .setErrorMessage(itemResult.message());
    }

    /// Version 0 has no top-level error code, so the error is set on each partition. The top-level
    /// code is used only if the request has a null topic list.
    @Override
    public ElectLeadersResponseData errorResponse(
            ElectLeadersRequestData request, Errors error, String message) {
        var response = new ElectLeadersResponseData();
        if (request.topicPartitions() == null) {
            return response.setErrorCode(error.code());
        }
        for (var topic : request.topicPartitions()) {
            var result = new ReplicaElectionResult().setTopic(topic.topic());
            topic.partitions()
                    .forEach(index ->
                            result.partitionResult()
                                    .add(result(index, new ItemResult(error, message))));
            response.replicaElectionResults().add(result);
        }
        return response;
    }
}
