package io.moldau.chaos.differential;

import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Detects the joins that convert a group to the other protocol.
final class ProtocolChanges {
    static final byte CONSUMER_PROTOCOL = 1;

    private ProtocolChanges() {}

    /// Returns true if the request replaces a member of a classic group with a consumer, or the
    /// last consumer of a consumer group with a classic member.
    static boolean replacesOtherProtocol(ApiMessage request, ComparedCluster cluster) {
        return switch (request) {
            case ConsumerGroupHeartbeatRequestData join
                    when join.memberEpoch() == 0
                            && join.instanceId() != null
                            && !join.groupId().isEmpty() ->
                    classicInstanceIds(join.groupId(), cluster).contains(join.instanceId());
            case JoinGroupRequestData join
                    when join.groupInstanceId() != null && !join.groupId().isEmpty() ->
                    consumerInstanceIds(join.groupId(), cluster)
                            .equals(List.of(join.groupInstanceId()));
            default -> false;
        };
    }

    /// Returns true if a consumer joins an empty classic group.
    static boolean convertsEmptyClassicGroup(ApiMessage request, ComparedCluster cluster) {
        return request instanceof ConsumerGroupHeartbeatRequestData join
                && join.memberEpoch() == 0
                && !join.groupId().isEmpty()
                && describeClassicGroup(join.groupId(), cluster).groupState().equals("Empty");
    }

    private static List<String> classicInstanceIds(String group, ComparedCluster cluster) {
        return describeClassicGroup(group, cluster).members().stream()
                .map(member -> member.groupInstanceId())
                .toList();
    }

    static DescribeGroupsResponseData.DescribedGroup describeClassicGroup(
            String group, ComparedCluster cluster) {
        var request = new DescribeGroupsRequestData().setGroups(List.of(group));
        var response =
                (DescribeGroupsResponseData)
                        cluster.sendToCoordinator(
                                CoordinatorType.GROUP,
                                group,
                                ApiKeys.DESCRIBE_GROUPS,
                                request,
                                (short) 5);
        return response.groups().getFirst();
    }

    private static List<String> consumerInstanceIds(String group, ComparedCluster cluster) {
        return cluster.describeConsumerGroup(group).members().stream()
                .filter(member -> member.memberType() == CONSUMER_PROTOCOL)
                .map(member -> String.valueOf(member.instanceId()))
                .toList();
    }
}
