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

    private final Draw draw;
    private final GroupSteps groups;

    /// The number of member ids generated so far.
    private int memberIds;

    /// The owned partitions that a heartbeat reports.
    private enum Owned {
        ASSIGNED,
        UNCHANGED,
        OMITTED
    }

    ConsumerGroupSteps(Draw draw, GroupSteps groups) {
        this.draw = draw;
        this.groups = groups;
    }

    private String group() {
        return draw.chance(0.95) ? "g" : "h";
    }

    private String client() {
        return draw.any("k", "k", "k", "l", "l", "j");
    }

    private List<String> topics() {
        if (draw.chance(0.02)) {
            return List.of();
        }
        return draw.chance(0.5)
                ? List.of("b")
                : draw.any(
                        List.of("a"),
                        List.of("c"),
                        List.of("a", "b"),
                        List.of("b", "c"),
                        List.of("none"));
    }

    /// A member with its current epoch or, less often, an earlier or later one.
    Committer committer() {
        return Committer.consumer(client(), draw.any(0, 0, 0, -1, -1, -2, -2, -3, 1));
    }

    /// A new process joins, or a member joins again with its id.
    Step join() {
        var group = group();
        var client = client();
        return draw.groupStep(
                client, group, ApiKeys.CONSUMER_GROUP_HEARTBEAT, joinRequest(group, client));
    }

    private Step.Request joinRequest(String group, String client) {
        var newId = client + ++memberIds;
        boolean keepsId = draw.chance(0.7);
        boolean rejoinsIfStatic = draw.chance(0.2);
        boolean omitsId = draw.chance(0.2);
        var instance = draw.chance(0.3) ? draw.any("i", "j") : null;
        var topics = topics();
        var assignor = draw.chance(0.95) ? null : draw.any("uniform", "none");
        var rack = draw.chance(0.9) ? null : "rack";
        return (memory, version) -> {
            var member = memory.consumers().get(group, client);
            boolean rejoins =
                    keepsId
                            && member.hasJoined()
                            && (member.instanceId() == null || rejoinsIfStatic);
            var id = version == 0 && omitsId ? "" : newId;
            return emptyJoin(memory, group)
                    .setMemberId(rejoins ? member.id() : id)
                    .setInstanceId(
                            rejoins || member.epoch() == LEAVE_TEMPORARILY
                                    ? member.instanceId()
                                    : instance)
                    .setRackId(rack)
                    .setServerAssignor(assignor)
                    .setSubscribedTopicNames(topics.stream().map(memory::onWire).toList());
        };
    }

    private static ConsumerGroupHeartbeatRequestData emptyJoin(Memory memory, String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(memory.onWire(group))
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setTopicPartitions(List.of());
    }

    /// Sends a heartbeat, or joins if the client is not a member.
    Step heartbeat() {
        var group = group();
        var client = client();
        var join = joinRequest(group, client);
        var owned = draw.any(Owned.ASSIGNED, Owned.ASSIGNED, Owned.UNCHANGED, Owned.OMITTED);
        var topics = draw.chance(0.25) ? topics() : null;
        int epochOffset = draw.chance(0.9) ? 0 : draw.any(-1, -1, -2, 1);
        return draw.groupStep(
                client,
                group,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                (memory, version) -> {
                    if (!memory.consumers().get(group, client).hasJoined()) {
                        return join.of(memory, version);
                    }
                    var request = heartbeat(memory, group, client, owned);
                    return request.setMemberEpoch(Math.max(1, request.memberEpoch() + epochOffset))
                            .setSubscribedTopicNames(
                                    topics == null
                                            ? null
                                            : topics.stream().map(memory::onWire).toList());
                });
    }

    private static ConsumerGroupHeartbeatRequestData heartbeat(
            Memory memory, String group, String client, Owned owned) {
        var member = memory.consumers().get(group, client);
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(memory.onWire(group))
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

    Step leave() {
        return leave(group(), client(), draw.chance(0.7));
    }

    private Step leave(String group, String client, boolean mayReturn) {
        return draw.groupStep(
                client,
                group,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                (memory, _) -> {
                    var request = heartbeat(memory, group, client, Owned.OMITTED);
                    return request.setMemberEpoch(
                            mayReturn && request.instanceId() != null ? LEAVE_TEMPORARILY : LEAVE);
                });
    }

    /// One or two members subscribe with a regular expression, reconcile their assignments and
    /// leave.
    List<Step> regexSubscription() {
        var regex = draw.any("[a-d]", "[a-d]", "(a|c)", "b", "none", "(");
        var clients = draw.any(List.of("k"), List.of("k"), List.of("k", "l"));
        var steps = new ArrayList<Step>();
        for (var client : clients) {
            var id = client + ++memberIds;
            steps.add(
                    draw.groupStep(
                                    client,
                                    REGEX_GROUP,
                                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                                    (memory, _) ->
                                            emptyJoin(memory, REGEX_GROUP)
                                                    .setMemberId(id)
                                                    .setSubscribedTopicRegex(memory.onWire(regex)))
                            .withVersion(1));
        }
        for (var client : clients) {
            steps.add(
                    draw.groupStep(
                                    client,
                                    REGEX_GROUP,
                                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                                    (memory, _) ->
                                            heartbeat(memory, REGEX_GROUP, client, Owned.ASSIGNED))
                            .withVersion(1));
        }
        steps.add(describe(List.of(REGEX_GROUP)));
        clients.forEach(client -> steps.add(leave(REGEX_GROUP, client, false)));
        return steps.stream().map(Step::exact).toList();
    }

    Step describe() {
        return describe(draw.any(List.of("g"), List.of("g"), List.of("g", "h"), List.of("none")));
    }

    private Step describe(List<String> ids) {
        boolean includesOperations = draw.chance(0.3);
        return draw.groupStep(
                "admin",
                ids.getFirst(),
                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                (memory, _) ->
                        new ConsumerGroupDescribeRequestData()
                                .setGroupIds(ids.stream().map(memory::onWire).toList())
                                .setIncludeAuthorizedOperations(includesOperations));
    }

    /// An admin removes a member by its member id or its instance id.
    Step remove() {
        var group = group();
        var client = client();
        var instance = draw.chance(0.5) ? draw.any("i", "j") : null;
        return draw.inVersions(
                3,
                Short.MAX_VALUE,
                draw.groupStep(
                        "admin",
                        group,
                        ApiKeys.LEAVE_GROUP,
                        (memory, _) ->
                                new LeaveGroupRequestData()
                                        .setGroupId(memory.onWire(group))
                                        .setMembers(
                                                List.of(
                                                        new LeaveGroupRequestData.MemberIdentity()
                                                                .setMemberId(
                                                                        instance == null
                                                                                ? memory.consumers()
                                                                                        .get(
                                                                                                group,
                                                                                                client)
                                                                                        .id()
                                                                                : "")
                                                                .setGroupInstanceId(instance)))));
    }

    Step commit() {
        var topic = draw.any("a", "b", "b", "c");
        var step = groups.commit("k", group(), topic, draw.partitions(topic), committer());
        return draw.chance(0.8) ? draw.inVersions(9, Short.MAX_VALUE, step) : step;
    }

    Step fetchOffsets() {
        var topic = draw.any("a", "b", "b", "c");
        return draw.inVersions(
                9,
                Short.MAX_VALUE,
                groups.fetchOffsets(group(), topic, draw.partitions(topic), committer()));
    }

    Step deleteOffsets() {
        var topic = draw.any("a", "b", "c");
        return groups.deleteOffsets(group(), topic, draw.partitions(topic));
    }
}
