package io.moldau.broker.api.group;

import io.moldau.broker.api.DescribedGroups;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.TopicAuthorizer;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.metadata.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/// `ConsumerGroupHeartbeat`, API key 68, versions 0–1 (KIP-848).
///
/// - v0: the coordinator generates the member id if the member has none
/// - v1: members generate their own ids (KIP-1082); subscriptions by regular expression
///
/// @param isEnabled whether `group.coordinator.rebalance.protocols` includes `consumer`
/// @param authorizers for the topics that a regular expression matches
public record ConsumerGroupHeartbeatHandler(
        GroupCoordinator groups,
        boolean isEnabled,
        Function<RequestContext, TopicAuthorizer> authorizers)
        implements RequestHandler<
                ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {
    private static final short CLIENT_GENERATED_ID_VERSION = 1;

    static final String DISABLED =
            "The consumer protocol is disabled by group.coordinator.rebalance.protocols.";

    @Override
    public CompletableFuture<ConsumerGroupHeartbeatResponseData> handle(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        if (!isEnabled) {
            return reject(request, Errors.UNSUPPORTED_VERSION, DISABLED);
        }
        var validationError = validate(context.apiVersion(), request);
        if (validationError.isPresent()) {
            return reject(request, Errors.INVALID_REQUEST, validationError.get());
        }
        var assignors = groups.settings().consumers().assignors();
        if (request.serverAssignor() != null && !assignors.contains(request.serverAssignor())) {
            return reject(
                    request,
                    Errors.UNSUPPORTED_ASSIGNOR,
                    "Assignor '%s' is not supported; the supported assignors are %s."
                            .formatted(
                                    request.serverAssignor(),
                                    String.join(" and ", assignors.names())));
        }
        return groups.heartbeat(
                        request.groupId(), heartbeat(context, request), authorizers.apply(context))
                .thenApply(ConsumerGroupHeartbeatHandler::response);
    }

    /// Returns the error message for a request that is invalid regardless of the group's state.
    private static Optional<String> validate(
            short version, ConsumerGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        boolean isJoining = epoch == ConsumerHeartbeat.JOINING;
        if (request.groupId().isEmpty()) {
            return Optional.of("The group id is empty.");
        }
        if (request.memberId().isEmpty()
                && (version >= CLIENT_GENERATED_ID_VERSION
                        || epoch > 0
                        || epoch == ConsumerHeartbeat.LEAVING)) {
            return Optional.of("The member id is empty.");
        }
        if (isEmpty(request.instanceId()) || isEmpty(request.rackId())) {
            return Optional.of("The instance id and rack id must not be empty.");
        }
        if (epoch < ConsumerHeartbeat.LEAVING_TEMPORARILY) {
            return Optional.of("Invalid member epoch %s.".formatted(epoch));
        }
        if (epoch == ConsumerHeartbeat.LEAVING_TEMPORARILY && request.instanceId() == null) {
            return Optional.of(
                    "Only a static member can leave temporarily; the instance id is missing.");
        }
        return isJoining ? validateJoin(request) : Optional.empty();
    }

    private static Optional<String> validateJoin(ConsumerGroupHeartbeatRequestData request) {
        if (request.rebalanceTimeoutMs() < 0) {
            return Optional.of("A joining member must set rebalanceTimeoutMs.");
        }
        if (request.topicPartitions() == null || !request.topicPartitions().isEmpty()) {
            return Optional.of("A joining member must set topicPartitions to an empty list.");
        }
        return request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null
                ? Optional.of(
                        "A joining member must set subscribedTopicNames or subscribedTopicRegex.")
                : Optional.empty();
    }

    private static boolean isEmpty(String text) {
        return text != null && text.isEmpty();
    }

    private static ConsumerHeartbeat heartbeat(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        return new ConsumerHeartbeat(
                request.memberId().isEmpty() ? Uuid.randomUuid().toString() : request.memberId(),
                request.memberEpoch(),
                Optional.ofNullable(request.instanceId()),
                Optional.ofNullable(request.rackId()),
                request.rebalanceTimeoutMs(),
                Optional.ofNullable(request.subscribedTopicNames()),
                Optional.ofNullable(request.subscribedTopicRegex()),
                Optional.ofNullable(request.serverAssignor()),
                Optional.ofNullable(request.topicPartitions())
                        .map(ConsumerGroupHeartbeatHandler::partitions),
                context.clientId(),
                context.clientHost(),
                Optional.empty());
    }

    private static Set<PartitionId> partitions(
            List<ConsumerGroupHeartbeatRequestData.TopicPartitions> topics) {
        var partitions = new HashSet<PartitionId>();
        for (var topic : topics) {
            topic.partitions()
                    .forEach(index -> partitions.add(new PartitionId(topic.topicId(), index)));
        }
        return partitions;
    }

    private static ConsumerGroupHeartbeatResponseData response(ConsumerHeartbeatResult result) {
        var response =
                new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message().isEmpty() ? null : result.message())
                        .setMemberId(result.memberId().isEmpty() ? null : result.memberId())
                        .setMemberEpoch(result.memberEpoch())
                        .setHeartbeatIntervalMs(result.heartbeatIntervalMs());
        result.assignment()
                .map(ConsumerGroupHeartbeatHandler::assignment)
                .ifPresent(response::setAssignment);
        return response;
    }

    private static Assignment assignment(Set<PartitionId> partitions) {
        return new Assignment()
                .setTopicPartitions(
                        DescribedGroups.byTopic(partitions).entrySet().stream()
                                .map(topic ->
                                        new TopicPartitions()
                                                .setTopicId(topic.getKey())
                                                .setPartitions(topic.getValue()))
                                .toList());
    }

    @Override
    public ConsumerGroupHeartbeatResponseData errorResponse(
            ConsumerGroupHeartbeatRequestData request, Errors error, String message) {
        return new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message.isEmpty() ? null : message);
    }
}
