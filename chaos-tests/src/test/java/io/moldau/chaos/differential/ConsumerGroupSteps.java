package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Requests of KIP-848 consumers, and the admin requests that refer to their groups.
final class ConsumerGroupSteps {
    /// The only group with regex subscriptions. Kafka resolves them at most every ten seconds, so
    /// its members leave again before topics or ACLs change.
    static final String REGEX_GROUP = "r";

    private static final int REBALANCE_TIMEOUT_MS = 300_000;
    private static final int LEAVE = -1;
    private static final int LEAVE_TEMPORARILY = -2;

    private final StepGenerator generator;
    private final GroupSteps groups;

    /// The number of member ids generated so far.
    private int memberIds;

    /// The owned partitions that a heartbeat reports.
    private enum Owned {
        ASSIGNED,
        UNCHANGED,
        OMITTED
    }

    ConsumerGroupSteps(StepGenerator generator, GroupSteps groups) {
        this.generator = generator;
        this.groups = groups;
    }

    private String group() {
        return generator.chance(0.95) ? "g" : "h";
    }

    private String client() {
        return generator.any("k", "k", "k", "l", "l", "j");
    }

    private List<String> topics() {
        if (generator.chance(0.02)) {
            return List.of();
        }
        return generator.chance(0.5)
                ? List.of("b")
                : generator.any(
                        List.of("a"),
                        List.of("c"),
                        List.of("a", "b"),
                        List.of("b", "c"),
                        List.of("none"));
    }

    /// A member with its current epoch or, less often, an earlier or later one.
    OffsetCommitter committer() {
        return OffsetCommitter.consumer(client(), generator.any(0, 0, 0, -1, -1, -2, -2, -3, 1));
    }

    /// A new process joins, or a member joins again with its id.
    RequestStep join() {
        var group = group();
        var client = client();
        return generator.groupStep(
                client, group, ApiKeys.CONSUMER_GROUP_HEARTBEAT, joinRequest(group, client));
    }

    private RequestStep.Request joinRequest(String group, String client) {
        var newId = client + ++memberIds;
        boolean keepsId = generator.chance(0.7);
        boolean rejoinsIfStatic = generator.chance(0.2);
        boolean omitsId = generator.chance(0.2);
        var instance = generator.chance(0.3) ? generator.any("i", "j") : null;
        var topics = topics();
        var assignor = generator.chance(0.95) ? null : generator.any("uniform", "none");
        var rack = generator.chance(0.9) ? null : "rack";
        return (state, version) -> {
            var member = state.consumers().get(group, client);
            boolean rejoins =
                    keepsId
                            && member.hasJoined()
                            && (member.instanceId() == null || rejoinsIfStatic);
            var id = version == 0 && omitsId ? "" : newId;
            return emptyJoin(state, group)
                    .setMemberId(rejoins ? member.id() : id)
                    .setInstanceId(
                            rejoins || member.epoch() == LEAVE_TEMPORARILY
                                    ? member.instanceId()
                                    : instance)
                    .setRackId(rack)
                    .setServerAssignor(assignor)
                    .setSubscribedTopicNames(topics.stream().map(state::onWire).toList());
        };
    }

    private static ConsumerGroupHeartbeatRequestData emptyJoin(SequenceState state, String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(state.onWire(group))
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setTopicPartitions(List.of());
    }

    /// Sends a heartbeat, or joins if the client is not a member.
    RequestStep heartbeat() {
        var group = group();
        var client = client();
        var join = joinRequest(group, client);
        var owned = generator.any(Owned.ASSIGNED, Owned.ASSIGNED, Owned.UNCHANGED, Owned.OMITTED);
        var topics = generator.chance(0.25) ? topics() : null;
        int epochOffset = generator.chance(0.9) ? 0 : generator.any(-1, -1, -2, 1);
        return generator.groupStep(
                client,
                group,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                (state, version) -> {
                    if (!state.consumers().get(group, client).hasJoined()) {
                        return join.of(state, version);
                    }
                    var request = heartbeat(state, group, client, owned);
                    return request.setMemberEpoch(Math.max(1, request.memberEpoch() + epochOffset))
                            .setSubscribedTopicNames(
                                    topics == null
                                            ? null
                                            : topics.stream().map(state::onWire).toList());
                });
    }

    private static ConsumerGroupHeartbeatRequestData heartbeat(
            SequenceState state, String group, String client, Owned owned) {
        var member = state.consumers().get(group, client);
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(state.onWire(group))
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setInstanceId(member.instanceId())
                .setTopicPartitions(
                        switch (owned) {
                            case ASSIGNED -> member.assigned();
                            case UNCHANGED -> member.owned();
                            case OMITTED -> null;
                        });
    }

    RequestStep leave() {
        return leave(group(), client(), generator.chance(0.7));
    }

    private RequestStep leave(String group, String client, boolean mayReturn) {
        return generator.groupStep(
                client,
                group,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                (state, _) -> {
                    var request = heartbeat(state, group, client, Owned.OMITTED);
                    return request.setMemberEpoch(
                            mayReturn && request.instanceId() != null ? LEAVE_TEMPORARILY : LEAVE);
                });
    }

    /// One or two members subscribe with a regular expression, reconcile their assignments and
    /// leave.
    List<RequestStep> regexSubscription() {
        var regex = generator.any("[a-d]", "[a-d]", "(a|c)", "b", "none", "(");
        var clients = generator.any(List.of("k"), List.of("k"), List.of("k", "l"));
        var steps = new ArrayList<RequestStep>();
        for (var client : clients) {
            var id = client + ++memberIds;
            steps.add(
                    generator
                            .groupStep(
                                    client,
                                    REGEX_GROUP,
                                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                                    (state, _) ->
                                            emptyJoin(state, REGEX_GROUP)
                                                    .setMemberId(id)
                                                    .setSubscribedTopicRegex(state.onWire(regex)))
                            .withVersion(1));
        }
        for (var client : clients) {
            steps.add(
                    generator
                            .groupStep(
                                    client,
                                    REGEX_GROUP,
                                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                                    (state, _) ->
                                            heartbeat(state, REGEX_GROUP, client, Owned.ASSIGNED))
                            .withVersion(1));
        }
        steps.add(describe(List.of(REGEX_GROUP)));
        clients.forEach(client -> steps.add(leave(REGEX_GROUP, client, false)));
        return steps.stream().map(RequestStep::exact).toList();
    }

    RequestStep describe() {
        return describe(
                generator.any(List.of("g"), List.of("g"), List.of("g", "h"), List.of("none")));
    }

    private RequestStep describe(List<String> ids) {
        boolean includesOperations = generator.chance(0.3);
        return generator.groupStep(
                "admin",
                ids.getFirst(),
                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                (state, _) ->
                        new ConsumerGroupDescribeRequestData()
                                .setGroupIds(ids.stream().map(state::onWire).toList())
                                .setIncludeAuthorizedOperations(includesOperations));
    }

    /// An admin removes a member by its member id or its instance id.
    RequestStep remove() {
        var group = group();
        var client = client();
        var instance = generator.chance(0.5) ? generator.any("i", "j") : null;
        return generator.inVersions(
                3,
                Short.MAX_VALUE,
                generator.groupStep(
                        "admin",
                        group,
                        ApiKeys.LEAVE_GROUP,
                        (state, _) ->
                                new LeaveGroupRequestData()
                                        .setGroupId(state.onWire(group))
                                        .setMembers(
                                                List.of(
                                                        new LeaveGroupRequestData.MemberIdentity()
                                                                .setMemberId(
                                                                        instance == null
                                                                                ? state.consumers()
                                                                                        .get(
                                                                                                group,
                                                                                                client)
                                                                                        .id()
                                                                                : "")
                                                                .setGroupInstanceId(instance)))));
    }

    RequestStep commit() {
        var topic = generator.any("a", "b", "b", "c");
        var step = groups.commit("k", group(), topic, generator.partitions(topic), committer());
        return generator.chance(0.8) ? generator.inVersions(9, Short.MAX_VALUE, step) : step;
    }

    RequestStep fetchOffsets() {
        var topic = generator.any("a", "b", "b", "c");
        return generator.inVersions(
                9,
                Short.MAX_VALUE,
                groups.fetchOffsets(group(), topic, generator.partitions(topic), committer()));
    }

    RequestStep deleteOffsets() {
        var topic = generator.any("a", "b", "c");
        return groups.deleteOffsets(group(), topic, generator.partitions(topic));
    }
}
