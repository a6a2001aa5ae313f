package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.group;
import static io.moldau.broker.guard.Checks.needs;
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
final class ConsumerGroupNeeds {
    private ConsumerGroupNeeds() {}

    static Check<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>
            heartbeat() {
        return all(
                needs(READ, group(ConsumerGroupHeartbeatRequestData::groupId)),
                (call, request, next) ->
                        request.subscribedTopicNames() == null
                                        || mayDescribe(call, request.subscribedTopicNames())
                                ? next.apply(request)
                                : CompletableFuture.completedFuture(
                                        call.refusal(request, Errors.TOPIC_AUTHORIZATION_FAILED)));
    }

    private static boolean mayDescribe(Call<?, ?> call, List<String> topics) {
        call.permissions().prepare(DESCRIBE, topics, Resource::topic, true);
        return topics.stream().allMatch(name -> call.may(DESCRIBE, Resource.topic(name)));
    }

    static Check<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> describe() {
        return all(
                each(
                        DESCRIBE,
                        ConsumerGroupDescribeRequestData::groupIds,
                        group(id -> id),
                        ConsumerGroupDescribeResponseData::groups),
                (call, request, next) ->
                        next.apply(request)
                                .thenApply(answer -> {
                                    return answer.setGroups(
                                            answer.groups().stream()
                                                    .map(group -> visible(call, group))
                                                    .toList());
                                }),
                OperationBits.ofConsumerGroups());
    }

    /// The assignments contain topic names, so a group is described only if the client is allowed
    /// DESCRIBE on all of those topics.
    private static DescribedGroup visible(Call<?, ?> call, DescribedGroup group) {
        var topics =
                group.members().stream()
                        .flatMap(member ->
                                List.of(member.assignment(), member.targetAssignment()).stream())
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .map(topic -> topic.topicName())
                        .distinct()
                        .toList();
        call.permissions().prepare(DESCRIBE, topics, Resource::topic, false);
        return topics.stream().allMatch(topic -> call.might(DESCRIBE, Resource.topic(topic)))
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has assigned topics that the client is not authorized to describe.");
    }
}
