package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.GroupModel.AssignedPartitions;
import io.moldau.broker.admin.model.GroupModel.GroupMember;
import io.moldau.broker.admin.route.ApiException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The state and the members of a group of any type, as its coordinator describes them.
record GroupDescription(
        String state,
        @Nullable String protocolType,
        @Nullable String assignor,
        List<GroupMember> members) {
    static GroupDescription of(ApiCall call, int coordinator, String id) {
        return switch (StoredGroups.type(call, id)) {
            case StoredGroups.CONSUMER -> consumer(call, coordinator, id);
            case StoredGroups.SHARE -> share(call, coordinator, id);
            case StoredGroups.STREAMS -> streams(call, coordinator, id);
            default -> classic(call, coordinator, id);
        };
    }

    /// Returns the owner of each assigned partition; for a share group, one of them.
    Map<TopicPartition, GroupMember> owners() {
        var owners = new HashMap<TopicPartition, GroupMember>();
        for (var member : members) {
            for (var topic : member.assignment()) {
                partitions(topic.topic(), topic.partitions())
                        .forEach(partition -> owners.put(partition, member));
            }
        }
        return owners;
    }

    private static GroupDescription classic(ApiCall call, int coordinator, String id) {
        var request = new DescribeGroupsRequestData().setGroups(List.of(id));
        var response = call.send(coordinator, request, 6, DescribeGroupsResponseData.class);
        var group = response.groups().getFirst();
        ApiException.check(group.errorCode(), group.errorMessage());
        boolean hasPartitions = group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        var assignments = new HashMap<String, List<TopicPartition>>();
        for (var member : group.members()) {
            assignments.put(
                    member.memberId(),
                    hasPartitions ? parse(member.memberAssignment()) : List.of());
        }
        var assigned = assignments.values().stream().flatMap(List::stream);
        var topics =
                call.describable(ResourceType.TOPIC, assigned.map(TopicPartition::topic).toList());
        var members =
                group.members().stream()
                        .map(member ->
                                new GroupMember(
                                        member.memberId(),
                                        member.groupInstanceId(),
                                        member.clientId(),
                                        member.clientHost(),
                                        byTopic(
                                                assignments.get(member.memberId()).stream()
                                                        .filter(partition ->
                                                                topics.contains(
                                                                        partition.topic())))))
                        .toList();
        return new GroupDescription(
                group.groupState(),
                group.protocolType().isEmpty() ? null : group.protocolType(),
                group.protocolData().isEmpty() ? null : group.protocolData(),
                members);
    }

    /// The group leader chose the bytes, and they are empty during a rebalance.
    private static List<TopicPartition> parse(byte[] assignment) {
        try {
            return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment)).partitions();
        } catch (SchemaException _) {
            return List.of();
        }
    }

    private static GroupDescription consumer(ApiCall call, int coordinator, String id) {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(id));
        var response = call.send(coordinator, request, 1, ConsumerGroupDescribeResponseData.class);
        var group = response.groups().getFirst();
        ApiException.check(group.errorCode(), group.errorMessage());
        var members = group.members().stream().map(GroupDescription::member).toList();
        return new GroupDescription(
                group.groupState(), StoredGroups.CONSUMER, group.assignorName(), members);
    }

    private static GroupDescription share(ApiCall call, int coordinator, String id) {
        var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(id));
        var response = call.send(coordinator, request, 1, ShareGroupDescribeResponseData.class);
        var group = response.groups().getFirst();
        ApiException.check(group.errorCode(), group.errorMessage());
        var members = group.members().stream().map(GroupDescription::member).toList();
        return new GroupDescription(
                group.groupState(), StoredGroups.SHARE, group.assignorName(), members);
    }

    private static GroupDescription streams(ApiCall call, int coordinator, String id) {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(id));
        var response = call.send(coordinator, request, 0, StreamsGroupDescribeResponseData.class);
        var group = response.groups().getFirst();
        ApiException.check(group.errorCode(), group.errorMessage());
        var sources = new HashMap<String, List<String>>();
        if (group.topology() != null && group.topology().subtopologies() != null) {
            for (var part : group.topology().subtopologies()) {
                var topics = new ArrayList<>(part.sourceTopics());
                part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                sources.put(part.subtopologyId(), topics);
            }
        }
        var members = group.members().stream().map(member -> member(member, sources)).toList();
        return new GroupDescription(group.groupState(), StoredGroups.STREAMS, null, members);
    }

    private static GroupMember member(ConsumerGroupDescribeResponseData.Member member) {
        var assigned =
                member.assignment().topicPartitions().stream()
                        .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
        return new GroupMember(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                byTopic(assigned));
    }

    private static GroupMember member(ShareGroupDescribeResponseData.Member member) {
        var assigned =
                member.assignment().topicPartitions().stream()
                        .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
        return new GroupMember(
                member.memberId(), null, member.clientId(), member.clientHost(), byTopic(assigned));
    }

    /// @param sources the input topics of each subtopology
    private static GroupMember member(
            StreamsGroupDescribeResponseData.Member member, Map<String, List<String>> sources) {
        var assigned = Stream.<TopicPartition>builder();
        for (var tasks : member.assignment().activeTasks()) {
            for (var topic : sources.getOrDefault(tasks.subtopologyId(), List.of())) {
                partitions(topic, tasks.partitions()).forEach(assigned);
            }
        }
        return new GroupMember(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                byTopic(assigned.build()));
    }

    private static Stream<TopicPartition> partitions(String topic, List<Integer> indexes) {
        return indexes.stream().map(index -> new TopicPartition(topic, index));
    }

    private static List<AssignedPartitions> byTopic(Stream<TopicPartition> partitions) {
        var byTopic = new TreeMap<String, TreeSet<Integer>>();
        partitions.forEach(partition ->
                byTopic.computeIfAbsent(partition.topic(), _ -> new TreeSet<>())
                        .add(partition.partition()));
        return byTopic.entrySet().stream()
                .map(topic -> new AssignedPartitions(topic.getKey(), List.copyOf(topic.getValue())))
                .toList();
    }
}
