package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.group;
import static io.moldau.broker.api.authz.AuthorizationChecks.onResponse;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireSubscription;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import java.util.List;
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
                requireSubscription(ConsumerGroupHeartbeatRequestData::subscribedTopicNames));
    }

    static AuthorizationCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
            describe() {
        return all(
                requireForEach(
                        DESCRIBE,
                        ConsumerGroupDescribeRequestData::groupIds,
                        group(id -> id),
                        ConsumerGroupDescribeResponseData::groups),
                onResponse((context, response) ->
                        response.setGroups(
                                response.groups().stream()
                                        .map(group -> authorizeAssignedTopics(context, group))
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
        return context.mayDescribe(topics, false)
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has assigned topics that the client is not authorized to"
                                        + " describe.");
    }
}
