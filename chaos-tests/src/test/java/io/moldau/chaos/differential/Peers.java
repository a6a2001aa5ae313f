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

/// The other members of a group while one waits, to be let in or to be given its partitions: they
/// do what clients would do, so that the wait ends.
final class Peers {
    private static final short VERSION = 5;

    /// The last one in which a member need not name the protocol.
    private static final short SYNC_VERSION = 4;

    /// Longer than a rebalance that needs nobody else.
    private static final int SOON_MS = 100;

    /// It has to rejoin, or is refused: nothing tells which.
    private static final int DOUBT_MS = 500;

    /// An answer that waits for nobody.
    private static final int REFUSAL_MS = 5_000;

    /// Rounds without an end, until somebody must be in the way.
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

    /// @param connections of each client
    /// @param hangUp ends that of one client
    /// @param waiting the client that waits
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

    /// How long the answer to a request may take, until it is clear that it waits for the others.
    /// What they do must not depend on how busy the machine is.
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

    /// Does what the group's state asks of them, once each.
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
            default -> {} // On its way.
        }
    }

    private ApiMessage sync(Member leader) {
        return GroupSteps.sync(memory, group, leader, false);
    }

    /// Who is refused gives up, as clients do, and is not waited for any longer.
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

    /// Takes an answer that is there.
    private ApiMessage hear(Asked each) {
        var answer = connections.apply(each.client()).answer(each.id(), each.key(), each.version());
        heard.add(each);
        if (answer instanceof JoinGroupResponseData) {
            memory.learn(each.client(), each.request(), answer);
        }
        return answer;
    }

    /// Members of whom nobody knows any more: the answer to their request never came.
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

    /// Takes the answers to what they asked, once the one who waited has its own.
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
                hangUp.accept(each.client()); // Nothing else is answered there before this.
            }
        }
    }

    /// Who waited may have been refused and be a member still: then the others wait for it.
    private void bringBack(String peer) {
        var member = memory.members(group).get(waiting);
        if (member == null
                || connections.apply(peer).hasAnswer(SOON_MS)
                || !described().groupState().equals("PreparingRebalance")) {
            return;
        }
        // On another connection: nobody has read its first answer yet.
        var answer =
                connections
                        .apply(waiting + " again")
                        .ask(ApiKeys.JOIN_GROUP, member.joined(), VERSION);
        memory.learn(waiting, member.joined(), answer);
    }
}
