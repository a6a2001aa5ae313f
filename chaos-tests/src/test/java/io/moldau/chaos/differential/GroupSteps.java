package io.moldau.chaos.differential;

import io.moldau.chaos.differential.Memory.Member;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/// Generates requests about classic groups and committed offsets.
final class GroupSteps {
    private static final int SESSION_MS = 300_000;

    private final Draw draw;

    GroupSteps(Draw draw) {
        this.draw = draw;
    }

    private String group() {
        return draw.any("g", "g", "g", "h", "none");
    }

    private String client() {
        return draw.any("m", "m", "n", "o");
    }

    /// Returns the value to add to the member's generation, usually 0.
    private int off() {
        return draw.chance(0.9) ? 0 : draw.any(-1, 1);
    }

    Step findCoordinator() {
        byte type = draw.any((byte) 0, (byte) 0, (byte) 0, (byte) 9);
        var keys = draw.any(List.of("g"), List.of("g", "h"), List.<String>of());
        return draw.step(
                "c",
                ApiKeys.FIND_COORDINATOR,
                (memory, version) -> {
                    var request = new FindCoordinatorRequestData();
                    if (version >= 1) {
                        request.setKeyType(type);
                    }
                    return version >= 4
                            ? request.setCoordinatorKeys(keys.stream().map(memory::onWire).toList())
                            : request.setKey(memory.onWire("g"));
                });
    }

    Step join() {
        var group = group();
        var instance = draw.chance(0.15) ? draw.any("i", "j") : null;
        var type = draw.chance(0.95) ? "consumer" : draw.any("connect", "");
        var protocols = draw.any(List.of("range"), List.of("range", "sticky"), List.of("other"));
        boolean isNonsense = draw.chance(0.1);
        return join(group, client(), instance, type, protocols, isNonsense);
    }

    private Step join(
            String group,
            String client,
            String instance,
            String type,
            List<String> protocols,
            boolean isNonsense) {
        return draw.groupStep(
                client,
                group,
                ApiKeys.JOIN_GROUP,
                (memory, version) -> {
                    var list = new JoinGroupRequestProtocolCollection();
                    var subscription =
                            isNonsense
                                    ? new byte[] {1, 2, 3}
                                    : Utils.toArray(
                                            ConsumerProtocol.serializeSubscription(
                                                    new Subscription(List.of(memory.onWire("b")))));
                    protocols.forEach(name ->
                            list.add(
                                    new JoinGroupRequestProtocol()
                                            .setName(name)
                                            .setMetadata(subscription)));
                    return new JoinGroupRequestData()
                            .setGroupId(memory.onWire(group))
                            .setMemberId(memory.member(group, client).id())
                            .setSessionTimeoutMs(SESSION_MS)
                            .setRebalanceTimeoutMs(SESSION_MS)
                            .setProtocolType(type)
                            .setProtocols(list)
                            .setGroupInstanceId(version >= 5 ? instance : null);
                });
    }

    Step sync() {
        var group = group();
        var client = client();
        return sync(group, client, off(), draw.chance(0.1));
    }

    /// A classic member joins and receives its assignment.
    List<Step> joinAndSync(String group) {
        var client = client();
        return List.of(
                join(group, client, null, "consumer", List.of("range"), false).exact(),
                join(group, client, null, "consumer", List.of("range"), false).exact(),
                sync(group, client, 0, draw.chance(0.2)).exact());
    }

    private Step sync(String group, String client, int off, boolean hasUserData) {
        return draw.groupStep(
                client,
                group,
                ApiKeys.SYNC_GROUP,
                (memory, version) -> {
                    var member = memory.member(group, client);
                    return sync(memory, group, member, hasUserData)
                            .setGenerationId(member.generation() + off)
                            .setProtocolType(version >= 5 ? "consumer" : null)
                            .setProtocolName(version >= 5 ? "range" : null);
                });
    }

    /// The request of a member that has joined. The leader assigns one partition of topic `b` to
    /// each member, in the order of the members' names.
    static SyncGroupRequestData sync(
            Memory memory, String group, Member member, boolean hasUserData) {
        var request =
                new SyncGroupRequestData()
                        .setGroupId(memory.onWire(group))
                        .setGenerationId(member.generation())
                        .setMemberId(member.id());
        for (var id :
                member.others().stream()
                        .sorted(Comparator.comparing(memory::nameOfMember))
                        .toList()) {
            int index = request.assignments().size();
            var partitions =
                    index < Draw.TOPICS.get("b")
                            ? List.of(new TopicPartition(memory.onWire("b"), index))
                            : List.<TopicPartition>of();
            var assignment =
                    new Assignment(
                            partitions, hasUserData ? ByteBuffer.wrap(new byte[] {1}) : null);
            request.assignments()
                    .add(
                            new SyncGroupRequestData.SyncGroupRequestAssignment()
                                    .setMemberId(id)
                                    .setAssignment(
                                            Utils.toArray(
                                                    ConsumerProtocol.serializeAssignment(
                                                            assignment))));
        }
        return request;
    }

    Step heartbeat() {
        var group = group();
        var client = client();
        int off = off();
        return draw.groupStep(
                client,
                group,
                ApiKeys.HEARTBEAT,
                (memory, _) ->
                        new HeartbeatRequestData()
                                .setGroupId(memory.onWire(group))
                                .setGenerationId(memory.member(group, client).generation() + off)
                                .setMemberId(memory.member(group, client).id()));
    }

    Step leave() {
        var group = group();
        var client = client();
        var instance = draw.chance(0.2) ? draw.any("i", "j") : null;
        return draw.groupStep(
                client,
                group,
                ApiKeys.LEAVE_GROUP,
                (memory, version) -> {
                    // Omit a pending member's id: Kafka starts a rebalance if a member leaves that
                    // never completed its join.
                    var member = memory.member(group, client);
                    var id = member.generation() < 0 ? "" : member.id();
                    var request = new LeaveGroupRequestData().setGroupId(memory.onWire(group));
                    return version < 3
                            ? request.setMemberId(id)
                            : request.setMembers(
                                    List.of(
                                            new MemberIdentity()
                                                    .setMemberId(instance == null ? id : "")
                                                    .setGroupInstanceId(instance)));
                });
    }

    Step describe() {
        var groups = draw.any(List.of("g"), List.of("g", "h"), List.of("none"), List.<String>of());
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_GROUPS,
                (memory, version) ->
                        new DescribeGroupsRequestData()
                                .setGroups(groups.stream().map(memory::onWire).toList())
                                .setIncludeAuthorizedOperations(version >= 3));
    }

    Step list() {
        var states = draw.any(List.<String>of(), List.of("Empty"), List.of("Stable", "nonsense"));
        var types = draw.any(List.<String>of(), List.of("classic"), List.of("consumer"));
        return draw.step(
                "admin",
                ApiKeys.LIST_GROUPS,
                (_, version) ->
                        new ListGroupsRequestData()
                                .setStatesFilter(version >= 4 ? states : List.of())
                                .setTypesFilter(version >= 5 ? types : List.of()));
    }

    Step delete() {
        return delete(draw.any(List.of("g"), List.of("g", "h"), List.of("none")));
    }

    Step delete(List<String> groups) {
        return draw.step(
                "admin",
                ApiKeys.DELETE_GROUPS,
                (memory, _) ->
                        new DeleteGroupsRequestData()
                                .setGroupsNames(groups.stream().map(memory::onWire).toList()));
    }

    Step commit() {
        var group = group();
        var client = client();
        boolean isMember = draw.chance(0.5);
        int off = off();
        var topic = draw.topic();
        return commit(
                client,
                group,
                topic,
                draw.partitions(topic),
                isMember ? Committer.classic(client, off) : Committer.NONE);
    }

    Step commit(
            String client,
            String group,
            String topic,
            List<Integer> partitions,
            Committer committer) {
        long offset = draw.any(0, 1, 5, 5, 100, -1);
        var metadata = draw.any("", "", "said", null);
        return draw.groupStep(
                client,
                group,
                ApiKeys.OFFSET_COMMIT,
                (memory, version) -> {
                    var data = new OffsetCommitRequestData.OffsetCommitRequestTopic();
                    if (version >= 10) {
                        data.setTopicId(memory.topicId(topic));
                    } else {
                        data.setName(memory.onWire(topic));
                    }
                    for (int partition : partitions) {
                        data.partitions()
                                .add(
                                        new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                                .setPartitionIndex(partition)
                                                .setCommittedOffset(offset)
                                                .setCommittedMetadata(metadata));
                    }
                    var member = committer.in(memory, group);
                    return new OffsetCommitRequestData()
                            .setGroupId(memory.onWire(group))
                            .setTopics(List.of(data))
                            .setMemberId(member.id())
                            .setGenerationIdOrMemberEpoch(member.epoch())
                            .setGroupInstanceId(version >= 7 ? member.instanceId() : null);
                });
    }

    /// Commits more metadata than `offset.metadata.max.bytes` allows. It uses a separate group,
    /// because Kafka loses a group whose first commit fails this way.
    Step commitTooMuch() {
        return draw.groupStep(
                "m",
                "much",
                ApiKeys.OFFSET_COMMIT,
                (memory, version) -> {
                    var topic =
                            new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                    .setName(version < 10 ? memory.onWire("a") : "")
                                    .setTopicId(memory.topicId("a"));
                    topic.partitions()
                            .add(
                                    new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                            .setCommittedMetadata("x".repeat(5_000)));
                    return new OffsetCommitRequestData()
                            .setGroupId(memory.onWire("much"))
                            .setTopics(List.of(topic));
                });
    }

    Step fetchOffsets() {
        var group = group();
        var topic = draw.topic();
        return fetchOffsets(group, topic, draw.partitions(topic), Committer.NONE);
    }

    Step fetchOffsets(String group, String topic, List<Integer> partitions, Committer committer) {
        boolean all = draw.chance(0.3);
        boolean requireStable = draw.chance(0.4);
        return draw.groupStep(
                "m",
                group,
                ApiKeys.OFFSET_FETCH,
                (memory, version) -> {
                    boolean isAll = all && version >= 2;
                    if (version < 8) {
                        var data =
                                new OffsetFetchRequestData.OffsetFetchRequestTopic()
                                        .setName(memory.onWire(topic))
                                        .setPartitionIndexes(partitions);
                        return new OffsetFetchRequestData()
                                .setRequireStable(version >= 7 && requireStable)
                                .setGroupId(memory.onWire(group))
                                .setTopics(isAll ? null : List.of(data));
                    }
                    var data =
                            new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                    .setPartitionIndexes(partitions);
                    if (version >= 10) {
                        data.setTopicId(memory.topicId(topic));
                    } else {
                        data.setName(memory.onWire(topic));
                    }
                    var member = committer.in(memory, group);
                    return new OffsetFetchRequestData()
                            .setRequireStable(requireStable)
                            .setGroups(
                                    List.of(
                                            new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                                    .setMemberId(
                                                            member.id().isEmpty()
                                                                    ? null
                                                                    : member.id())
                                                    .setMemberEpoch(member.epoch())
                                                    .setGroupId(memory.onWire(group))
                                                    .setTopics(isAll ? null : List.of(data))));
                });
    }

    Step deleteOffsets() {
        var group = group();
        var topic = draw.topic();
        return deleteOffsets(group, topic, draw.partitions(topic));
    }

    Step deleteOffsets(String group, String topic, List<Integer> partitions) {
        return draw.groupStep(
                "admin",
                group,
                ApiKeys.OFFSET_DELETE,
                (memory, _) -> {
                    var data =
                            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                    .setName(memory.onWire(topic));
                    for (int partition : partitions) {
                        data.partitions()
                                .add(
                                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                                                .setPartitionIndex(partition));
                    }
                    var topics = new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection();
                    topics.add(data);
                    return new OffsetDeleteRequestData()
                            .setGroupId(memory.onWire(group))
                            .setTopics(topics);
                });
    }
}
