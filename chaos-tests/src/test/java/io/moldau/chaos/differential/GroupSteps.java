package io.moldau.chaos.differential;

import io.moldau.chaos.differential.SequenceState.Member;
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

    private final StepGenerator generator;

    GroupSteps(StepGenerator generator) {
        this.generator = generator;
    }

    private String group() {
        return generator.any("g", "g", "g", "h", "none");
    }

    private String client() {
        return generator.any("m", "m", "n", "o");
    }

    /// Returns the value to add to the member's generation, usually 0.
    private int generationOffset() {
        return generator.chance(0.9) ? 0 : generator.any(-1, 1);
    }

    RequestStep findCoordinator() {
        byte type = generator.any((byte) 0, (byte) 0, (byte) 0, (byte) 9);
        var keys = generator.any(List.of("g"), List.of("g", "h"), List.<String>of());
        return generator.step(
                "c",
                ApiKeys.FIND_COORDINATOR,
                (state, version) -> {
                    var request = new FindCoordinatorRequestData();
                    if (version >= 1) {
                        request.setKeyType(type);
                    }
                    return version >= 4
                            ? request.setCoordinatorKeys(keys.stream().map(state::onWire).toList())
                            : request.setKey(state.onWire("g"));
                });
    }

    RequestStep join() {
        var group = group();
        var instance = generator.chance(0.15) ? generator.any("i", "j") : null;
        var type = generator.chance(0.95) ? "consumer" : generator.any("connect", "");
        var protocols =
                generator.any(List.of("range"), List.of("range", "sticky"), List.of("other"));
        boolean hasMalformedMetadata = generator.chance(0.1);
        int sessionMs = generator.chance(0.03) ? 0 : SESSION_MS;
        return join(group, client(), instance, type, protocols, hasMalformedMetadata, sessionMs);
    }

    private RequestStep join(
            String group,
            String client,
            String instance,
            String type,
            List<String> protocols,
            boolean hasMalformedMetadata,
            int sessionMs) {
        return generator.groupStep(
                client,
                group,
                ApiKeys.JOIN_GROUP,
                (state, version) -> {
                    var list = new JoinGroupRequestProtocolCollection();
                    var subscription =
                            hasMalformedMetadata
                                    ? new byte[] {1, 2, 3}
                                    : Utils.toArray(
                                            ConsumerProtocol.serializeSubscription(
                                                    new Subscription(List.of(state.onWire("b")))));
                    protocols.forEach(name ->
                            list.add(
                                    new JoinGroupRequestProtocol()
                                            .setName(name)
                                            .setMetadata(subscription)));
                    return new JoinGroupRequestData()
                            .setGroupId(state.onWire(group))
                            .setMemberId(state.member(group, client).id())
                            .setSessionTimeoutMs(sessionMs)
                            .setRebalanceTimeoutMs(SESSION_MS)
                            .setProtocolType(type)
                            .setProtocols(list)
                            .setGroupInstanceId(version >= 5 ? instance : null);
                });
    }

    RequestStep sync() {
        var group = group();
        var client = client();
        return sync(group, client, generationOffset(), generator.chance(0.1));
    }

    /// A classic member joins and receives its assignment.
    List<RequestStep> joinAndSync(String group) {
        var client = client();
        return List.of(
                join(group, client, null, "consumer", List.of("range"), false, SESSION_MS).exact(),
                join(group, client, null, "consumer", List.of("range"), false, SESSION_MS).exact(),
                sync(group, client, 0, generator.chance(0.2)).exact());
    }

    private RequestStep sync(
            String group, String client, int generationOffset, boolean hasUserData) {
        return generator.groupStep(
                client,
                group,
                ApiKeys.SYNC_GROUP,
                (state, version) -> {
                    var member = state.member(group, client);
                    return sync(state, group, member, hasUserData)
                            .setGenerationId(member.generation() + generationOffset)
                            .setProtocolType(version >= 5 ? "consumer" : null)
                            .setProtocolName(version >= 5 ? "range" : null);
                });
    }

    /// The request of a member that has joined. The leader assigns one partition of topic `b` to
    /// each member, in the order of the members' names.
    static SyncGroupRequestData sync(
            SequenceState state, String group, Member member, boolean hasUserData) {
        var request =
                new SyncGroupRequestData()
                        .setGroupId(state.onWire(group))
                        .setGenerationId(member.generation())
                        .setMemberId(member.id());
        for (var id :
                member.memberIds().stream()
                        .sorted(Comparator.comparing(state::nameOfMember))
                        .toList()) {
            int index = request.assignments().size();
            var partitions =
                    index < StepGenerator.TOPICS.get("b")
                            ? List.of(new TopicPartition(state.onWire("b"), index))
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

    RequestStep heartbeat() {
        var group = group();
        var client = client();
        int generationOffset = generationOffset();
        return generator.groupStep(
                client,
                group,
                ApiKeys.HEARTBEAT,
                (state, _) ->
                        new HeartbeatRequestData()
                                .setGroupId(state.onWire(group))
                                .setGenerationId(
                                        state.member(group, client).generation() + generationOffset)
                                .setMemberId(state.member(group, client).id()));
    }

    RequestStep leave() {
        var group = group();
        var client = client();
        var instance = generator.chance(0.2) ? generator.any("i", "j") : null;
        return generator.groupStep(
                client,
                group,
                ApiKeys.LEAVE_GROUP,
                (state, version) -> {
                    // Omit a pending member's id: Kafka starts a rebalance if a member leaves that
                    // never completed its join.
                    var member = state.member(group, client);
                    var id = member.generation() < 0 ? "" : member.id();
                    var request = new LeaveGroupRequestData().setGroupId(state.onWire(group));
                    return version < 3
                            ? request.setMemberId(id)
                            : request.setMembers(
                                    List.of(
                                            new MemberIdentity()
                                                    .setMemberId(instance == null ? id : "")
                                                    .setGroupInstanceId(instance)));
                });
    }

    RequestStep describe() {
        var groups =
                generator.any(List.of("g"), List.of("g", "h"), List.of("none"), List.<String>of());
        return generator.step(
                "admin",
                ApiKeys.DESCRIBE_GROUPS,
                (state, version) ->
                        new DescribeGroupsRequestData()
                                .setGroups(groups.stream().map(state::onWire).toList())
                                .setIncludeAuthorizedOperations(version >= 3));
    }

    RequestStep list() {
        var states =
                generator.any(List.<String>of(), List.of("Empty"), List.of("Stable", "nonsense"));
        var types = generator.any(List.<String>of(), List.of("classic"), List.of("consumer"));
        return generator.step(
                "admin",
                ApiKeys.LIST_GROUPS,
                (_, version) ->
                        new ListGroupsRequestData()
                                .setStatesFilter(version >= 4 ? states : List.of())
                                .setTypesFilter(version >= 5 ? types : List.of()));
    }

    RequestStep delete() {
        return delete(generator.any(List.of("g"), List.of("g", "h"), List.of("none")));
    }

    RequestStep delete(List<String> groups) {
        return generator.step(
                "admin",
                ApiKeys.DELETE_GROUPS,
                (state, _) ->
                        new DeleteGroupsRequestData()
                                .setGroupsNames(groups.stream().map(state::onWire).toList()));
    }

    RequestStep commit() {
        var group = group();
        var client = client();
        boolean isMember = generator.chance(0.5);
        int generationOffset = generationOffset();
        var topic = generator.topic();
        return commit(
                client,
                group,
                topic,
                generator.partitions(topic),
                isMember
                        ? OffsetCommitter.classic(client, generationOffset)
                        : OffsetCommitter.NONE);
    }

    RequestStep commit(
            String client,
            String group,
            String topic,
            List<Integer> partitions,
            OffsetCommitter committer) {
        long offset = generator.any(0, 1, 5, 5, 100, -1);
        var metadata = generator.any("", "", "said", null);
        return generator.groupStep(
                client,
                group,
                ApiKeys.OFFSET_COMMIT,
                (state, version) -> {
                    var data = new OffsetCommitRequestData.OffsetCommitRequestTopic();
                    if (version >= 10) {
                        data.setTopicId(state.topicId(topic));
                    } else {
                        data.setName(state.onWire(topic));
                    }
                    for (int partition : partitions) {
                        data.partitions()
                                .add(
                                        new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                                .setPartitionIndex(partition)
                                                .setCommittedOffset(offset)
                                                .setCommittedMetadata(metadata));
                    }
                    var member = committer.identity(state, group);
                    return new OffsetCommitRequestData()
                            .setGroupId(state.onWire(group))
                            .setTopics(List.of(data))
                            .setMemberId(member.id())
                            .setGenerationIdOrMemberEpoch(member.epoch())
                            .setGroupInstanceId(version >= 7 ? member.instanceId() : null);
                });
    }

    /// Commits more metadata than `offset.metadata.max.bytes` allows. It uses a separate group,
    /// because Kafka loses a group whose first commit fails this way.
    RequestStep commitOversizedMetadata() {
        return generator.groupStep(
                "m",
                "much",
                ApiKeys.OFFSET_COMMIT,
                (state, version) -> {
                    var topic =
                            new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                    .setName(version < 10 ? state.onWire("a") : "")
                                    .setTopicId(state.topicId("a"));
                    topic.partitions()
                            .add(
                                    new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                            .setCommittedMetadata("x".repeat(5_000)));
                    return new OffsetCommitRequestData()
                            .setGroupId(state.onWire("much"))
                            .setTopics(List.of(topic));
                });
    }

    /// Only Moldau has an offset for a partition that was added to a topic. A topic grows to at
    /// most three partitions.
    private static int avoidAddedPartition(String topic, int index) {
        return index >= StepGenerator.TOPICS.getOrDefault(topic, 1) && index < 3
                ? index + 3
                : index;
    }

    RequestStep fetchOffsets() {
        var group = group();
        var topic = generator.topic();
        return fetchOffsets(group, topic, generator.partitions(topic), OffsetCommitter.NONE);
    }

    RequestStep fetchOffsets(
            String group, String topic, List<Integer> wanted, OffsetCommitter committer) {
        var partitions = wanted.stream().map(index -> avoidAddedPartition(topic, index)).toList();
        boolean all = generator.chance(0.3);
        boolean requireStable = generator.chance(0.4);
        return generator.groupStep(
                "m",
                group,
                ApiKeys.OFFSET_FETCH,
                (state, version) -> {
                    boolean isAll = all && version >= 2;
                    if (version < 8) {
                        var data =
                                new OffsetFetchRequestData.OffsetFetchRequestTopic()
                                        .setName(state.onWire(topic))
                                        .setPartitionIndexes(partitions);
                        return new OffsetFetchRequestData()
                                .setRequireStable(version >= 7 && requireStable)
                                .setGroupId(state.onWire(group))
                                .setTopics(isAll ? null : List.of(data));
                    }
                    var data =
                            new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                    .setPartitionIndexes(partitions);
                    if (version >= 10) {
                        data.setTopicId(state.topicId(topic));
                    } else {
                        data.setName(state.onWire(topic));
                    }
                    var member = committer.identity(state, group);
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
                                                    .setGroupId(state.onWire(group))
                                                    .setTopics(isAll ? null : List.of(data))));
                });
    }

    RequestStep deleteOffsets() {
        var group = group();
        var topic = generator.topic();
        return deleteOffsets(group, topic, generator.partitions(topic));
    }

    RequestStep deleteOffsets(String group, String topic, List<Integer> partitions) {
        return generator.groupStep(
                "admin",
                group,
                ApiKeys.OFFSET_DELETE,
                (state, _) -> {
                    var data =
                            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                    .setName(state.onWire(topic));
                    for (int partition : partitions) {
                        data.partitions()
                                .add(
                                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                                                .setPartitionIndex(partition));
                    }
                    var topics = new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection();
                    topics.add(data);
                    return new OffsetDeleteRequestData()
                            .setGroupId(state.onWire(group))
                            .setTopics(topics);
                });
    }
}
