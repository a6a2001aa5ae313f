package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.ClassicAssignments;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// A classic protocol member of group `orders` that reports its owned partitions of topic `t`.
final class MigratingClassicMember {
    private final Supplier<GroupCoordinator> groups;
    final Optional<String> instance;
    String id = "";
    int generation;
    JoinGroupResult joined;

    MigratingClassicMember(Supplier<GroupCoordinator> groups, String instance) {
        this.groups = groups;
        this.instance = Optional.ofNullable(instance);
    }

    MigratingClassicMember joins(Integer... owned) {
        var subscription = new ConsumerProtocolSubscription().setTopics(List.of("t"));
        subscription
                .ownedPartitions()
                .add(
                        new ConsumerProtocolSubscription.TopicPartition()
                                .setTopic("t")
                                .setPartitions(List.of(owned)));
        var metadata = MessageUtil.toVersionPrefixedByteBuffer((short) 3, subscription);
        joined =
                resultOf(
                        groups.get()
                                .handleClassicRequest(
                                        "orders",
                                        JoinGroupResult.class,
                                        caller ->
                                                new GroupEvent.Join(
                                                        caller,
                                                        id,
                                                        "c-" + UUID.randomUUID(),
                                                        instance,
                                                        "c",
                                                        "/127.0.0.1",
                                                        10_000,
                                                        30_000,
                                                        "consumer",
                                                        List.of(
                                                                new GroupEvent.Protocol(
                                                                        "range",
                                                                        ByteString.copyFrom(
                                                                                metadata))),
                                                        false,
                                                        true,
                                                        "")));
        id = joined.memberId();
        generation = joined.generation();
        return this;
    }

    /// @param all the partitions that it assigns to itself if it is the leader and only member
    SyncGroupResult syncs(Integer... all) {
        var assignment = new ConsumerProtocolAssignment();
        assignment
                .assignedPartitions()
                .add(
                        new ConsumerProtocolAssignment.TopicPartition()
                                .setTopic("t")
                                .setPartitions(List.of(all)));
        var bytes = MessageUtil.toVersionPrefixedByteBuffer((short) 3, assignment);
        return resultOf(
                groups.get()
                        .handleClassicRequest(
                                "orders",
                                SyncGroupResult.class,
                                caller ->
                                        new GroupEvent.Sync(
                                                caller,
                                                id,
                                                instance,
                                                generation,
                                                Optional.of("consumer"),
                                                Optional.of("range"),
                                                Map.of(id, ByteString.copyFrom(bytes)))));
    }

    Set<Integer> partitionsOf(SyncGroupResult synced) {
        assertThat(synced.error()).isEqualTo(Errors.NONE);
        return ClassicAssignments.read(synced.assignment()).stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Errors heartbeats() {
        return resultOf(
                        groups.get()
                                .handleClassicRequest(
                                        "orders",
                                        HeartbeatResult.class,
                                        caller ->
                                                new GroupEvent.Heartbeat(
                                                        caller, id, instance, generation)))
                .error();
    }

    Errors leaves() {
        var leaving = new GroupEvent.LeavingMember(id, instance, "");
        return resultOf(
                        groups.get()
                                .handleClassicRequest(
                                        "orders",
                                        LeaveGroupResult.class,
                                        caller -> new GroupEvent.Leave(caller, List.of(leaving))))
                .members()
                .getFirst()
                .error();
    }
}
