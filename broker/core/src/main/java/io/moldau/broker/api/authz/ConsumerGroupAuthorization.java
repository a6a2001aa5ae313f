package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.group;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import io.moldau.broker.access.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// ConsumerGroupHeartbeat requires READ on the group, and ConsumerGroupDescribe requires DESCRIBE
/// on it. Both also require DESCRIBE on the group's topics (KIP-848).
final class ConsumerGroupAuthorization {
    private ConsumerGroupAuthorization() {}

    static AuthorizationCheck<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>
            heartbeat() {
        return all(
                require(READ, group(ConsumerGroupHeartbeatRequestData::groupId)),
                (context, request, next) ->
                        request.subscribedTopicNames() == null
                                        || authorizeDescribe(
                                                context, request.subscribedTopicNames())
                                ? next.apply(request)
                                : CompletableFuture.completedFuture(
                                        context.errorResponse(
                                                request, Errors.TOPIC_AUTHORIZATION_FAILED)));
    }

    private static boolean authorizeDescribe(
            AuthorizationContext<?, ?> context, List<String> topics) {
        context.permissions().prepare(DESCRIBE, topics, Resource::topic, true);
        return topics.stream().allMatch(name -> context.authorize(DESCRIBE, Resource.topic(name)));
    }

    static AuthorizationCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
            describe() {
        return all(
                requireForEach(
                        DESCRIBE,
                        ConsumerGroupDescribeRequestData::groupIds,
                        group(id -> id),
                        ConsumerGroupDescribeResponseData::groups),
                (context, request, next) ->
                        next.apply(request)
                                .thenApply(response ->
                                        response.setGroups(
                                                response.groups().stream()
                                                        .map(group ->
                                                                authorizeAssignedTopics(
                                                                        context, group))
                                                        .toList())),
                AuthorizedOperationsFilter.ofConsumerGroups());
    }

    /// The assignments contain topic names, so a group is described only if the client is allowed
    /// DESCRIBE on all of those topics.
    private static DescribedGroup authorizeAssignedTopics(
            AuthorizationContext<?, ?> context, DescribedGroup group) {
        var topics =
                group.members().stream()
                        .flatMap(member ->
                                List.of(member.assignment(), member.targetAssignment()).stream())
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .map(topic -> topic.topicName())
                        .distinct()
                        .toList();
        context.permissions().prepare(DESCRIBE, topics, Resource::topic, false);
        return topics.stream()
                        .allMatch(
                                topic -> context.authorizeSilently(DESCRIBE, Resource.topic(topic)))
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has assigned topics that the client is not authorized to"
                                        + " describe.");
    }
}
