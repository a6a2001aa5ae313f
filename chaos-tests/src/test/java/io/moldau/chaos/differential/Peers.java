package io.moldau.chaos.differential;

import io.moldau.chaos.differential.Memory.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Drives the other members of a classic group while one client waits for a JoinGroup or SyncGroup
/// response. They rejoin and sync as real clients would, so that the rebalance completes.
final class Peers {
    private static final short VERSION = 5;

    /// The last SyncGroup version in which a member need not name the protocol.
    private static final short SYNC_VERSION = 4;

    /// Longer than a rebalance that waits for no other member.
    private static final int SOON_MS = 100;

    /// The wait when the request may either be rejected or block until other members rejoin. The
    /// group's state does not show which.
    private static final int DOUBT_MS = 500;

    /// The wait for a response that does not depend on other members.
    private static final int REFUSAL_MS = 5_000;

    /// After this many rounds, unknown members are assumed to block the rebalance and are removed.
    private static final int STRANGERS_AFTER = 20;

    private static final int PATIENCE_MS = 20_000;

    private final Memory memory;
    private final Function<String, Connection> connections;
    private final Consumer<String> hangUp;
    private final String group;
    private final String waiting;
    private final List<Asked> asked = new ArrayList<>();
    private final Set<Asked> heard = new HashSet<>();
    private int rounds;
    private boolean isSyncing;

    /// The member id of the waiting client if its request has another one; otherwise empty.
    private String replacedId = "";

    private record Asked(String client, ApiKeys key, short version, ApiMessage request, int id) {}

    /// @param connections returns a client's connection
    /// @param hangUp closes a client's connection
    /// @param waiting the client that waits for a response
    Peers(
            Memory memory,
            Function<String, Connection> connections,
            Consumer<String> hangUp,
            String group,
            String waiting) {
        this.memory = memory;
        this.connections = connections;
        this.hangUp = hangUp;
        this.group = group;
        this.waiting = waiting;
    }

    /// Returns how long to wait for the response before concluding that it depends on the other
    /// members. Their actions must not depend on the load of the machine.
    long patienceMs(ApiMessage request) {
        isSyncing = request instanceof SyncGroupRequestData;
        if (request instanceof JoinGroupRequestData join
                && !join.memberId().equals(memory.member(group, waiting).id())) {
            replacedId = memory.member(group, waiting).id();
        }
        if (request instanceof SyncGroupRequestData sync) {
            var member = memory.member(group, waiting);
            boolean waitsForLeader =
                    sync.memberId().equals(member.id())
                            && sync.generationId() == member.generation()
                            && member.generation() > 0
                            && member.others().isEmpty()
                            && described().groupState().equals("CompletingRebalance");
            return waitsForLeader ? 0 : REFUSAL_MS;
        }
        return described().groupState().equals("PreparingRebalance") ? DOUBT_MS : SOON_MS;
    }

    /// Sends the requests that the group's state requires of the other members, at most once each.
    void act() {
        takeRefusals();
        var now = described();
        if (++rounds > STRANGERS_AFTER) {
            strangers(now).forEach(this::leave);
            if (!replacedId.isEmpty()) {
                leave(replacedId);
            }
        }
        switch (now.groupState()) {
            case "PreparingRebalance" -> {
                memory.takeAbandoned(group).forEach(this::leave);
                memory.members(group)
                        .forEach((client, member) ->
                                send(client, ApiKeys.JOIN_GROUP, member.joined()));
            }
            case "CompletingRebalance" ->
                    memory.members(group)
                            .forEach((client, member) -> {
                                if (isSyncing && !member.others().isEmpty()) {
                                    send(client, ApiKeys.SYNC_GROUP, sync(member));
                                }
                            });
            default -> {} // The response is about to arrive.
        }
    }

    private ApiMessage sync(Member leader) {
        return GroupSteps.sync(memory, group, leader, false);
    }

    /// Removes each member whose JoinGroup was rejected, as a real client would leave, so that the
    /// group does not wait for it.
    private void takeRefusals() {
        for (var each : List.copyOf(asked)) {
            if (each.key() == ApiKeys.JOIN_GROUP
                    && !heard.contains(each)
                    && connections.apply(each.client()).hasAnswer(0)
                    && hear(each) instanceof JoinGroupResponseData answer
                    && answer.errorCode() != Errors.NONE.code()) {
                memory.forget(group, each.client());
                leave(((JoinGroupRequestData) each.request()).memberId());
            }
        }
    }

    /// Reads a response that has arrived.
    private ApiMessage hear(Asked each) {
        var answer = connections.apply(each.client()).answer(each.id(), each.key(), each.version());
        heard.add(each);
        if (answer instanceof JoinGroupResponseData) {
            memory.learn(each.client(), each.request(), answer);
        }
        return answer;
    }

    /// Returns the members whose ids no client knows, because their JoinGroup responses never
    /// arrived.
    private List<String> strangers(DescribedGroup now) {
        var known = memory.members(group).values().stream().map(Member::id).toList();
        return now.members().stream()
                .filter(member -> !member.clientId().equals(waiting))
                .map(DescribedGroupMember::memberId)
                .filter(id -> !known.contains(id))
                .toList();
    }

    private DescribedGroup described() {
        var question = new DescribeGroupsRequestData().setGroups(List.of(memory.onWire(group)));
        var answer =
                (DescribeGroupsResponseData)
                        connections.apply("peers").ask(ApiKeys.DESCRIBE_GROUPS, question, VERSION);
        return answer.groups().getFirst();
    }

    private void leave(String memberId) {
        var member = new LeaveGroupRequestData.MemberIdentity().setMemberId(memberId);
        connections
                .apply("peers")
                .ask(
                        ApiKeys.LEAVE_GROUP,
                        new LeaveGroupRequestData()
                                .setGroupId(memory.onWire(group))
                                .setMembers(List.of(member)),
                        VERSION);
    }

    private void send(String client, ApiKeys key, ApiMessage request) {
        if (!client.equals(waiting)
                && asked.stream()
                        .noneMatch(each -> each.client().equals(client) && each.key() == key)) {
            short version = key == ApiKeys.SYNC_GROUP ? SYNC_VERSION : VERSION;
            int id = connections.apply(client).send(key, request, version);
            asked.add(new Asked(client, key, version, request, id));
        }
    }

    /// Reads the responses to the other members' requests, after the waiting client has received
    /// its own.
    void listen() {
        for (var each : asked) {
            if (heard.contains(each)) {
                continue;
            }
            if (each.key() == ApiKeys.JOIN_GROUP) {
                bringBack(each.client());
            }
            if (connections.apply(each.client()).hasAnswer(PATIENCE_MS)) {
                hear(each);
            } else {
                hangUp.accept(each.client()); // The pending request would block all later ones.
            }
        }
    }

    /// Rejoins the waiting client if its request was rejected but it is still a member, because the
    /// other members then wait for it.
    private void bringBack(String peer) {
        var member = memory.members(group).get(waiting);
        if (member == null
                || connections.apply(peer).hasAnswer(SOON_MS)
                || !described().groupState().equals("PreparingRebalance")) {
            return;
        }
        // Use another connection, because the response on the first one has not been read yet.
        var answer =
                connections
                        .apply(waiting + " again")
                        .ask(ApiKeys.JOIN_GROUP, member.joined(), VERSION);
        memory.learn(waiting, member.joined(), answer);
    }
}
