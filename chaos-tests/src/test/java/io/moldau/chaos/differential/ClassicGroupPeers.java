package io.moldau.chaos.differential;

import io.moldau.chaos.differential.SequenceState.Member;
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
final class ClassicGroupPeers {
    private static final short VERSION = 5;

    /// The last SyncGroup version in which a member need not name the protocol.
    private static final short SYNC_VERSION = 4;

    /// Longer than a rebalance that waits for no other member.
    private static final int SHORT_WAIT_MS = 100;

    /// The wait when the request may either be rejected or block until other members rejoin. The
    /// group's state does not show which.
    private static final int AMBIGUOUS_WAIT_MS = 500;

    /// The wait for a response that does not depend on other members.
    private static final int INDEPENDENT_WAIT_MS = 5_000;

    /// After this many rounds, unknown members are assumed to block the rebalance and are removed.
    private static final int ROUNDS_BEFORE_EVICTION = 20;

    private static final int RESPONSE_TIMEOUT_MS = 20_000;

    private final SequenceState state;
    private final Function<String, RawClientConnection> connections;
    private final Consumer<String> disconnect;
    private final String group;
    private final String waitingClient;
    private final List<SentRequest> sent = new ArrayList<>();
    private final Set<SentRequest> completed = new HashSet<>();
    private int rounds;
    private boolean isSyncing;

    /// The member id of the waiting client if its request has another one; otherwise empty.
    private String replacedId = "";

    private record SentRequest(
            String client, ApiKeys key, short version, ApiMessage request, int correlationId) {}

    /// @param connections returns a client's connection
    /// @param disconnect closes a client's connection
    /// @param waitingClient the client that waits for a response
    ClassicGroupPeers(
            SequenceState state,
            Function<String, RawClientConnection> connections,
            Consumer<String> disconnect,
            String group,
            String waitingClient) {
        this.state = state;
        this.connections = connections;
        this.disconnect = disconnect;
        this.group = group;
        this.waitingClient = waitingClient;
    }

    /// Returns how long to wait for the response before concluding that it depends on the other
    /// members. Their actions must not depend on the load of the machine.
    long initialWaitMs(ApiMessage request) {
        isSyncing = request instanceof SyncGroupRequestData;
        if (request instanceof JoinGroupRequestData join
                && !join.memberId().equals(state.member(group, waitingClient).id())) {
            replacedId = state.member(group, waitingClient).id();
        }
        if (request instanceof SyncGroupRequestData sync) {
            var member = state.member(group, waitingClient);
            boolean waitsForLeader =
                    sync.memberId().equals(member.id())
                            && sync.generationId() == member.generation()
                            && member.generation() > 0
                            && member.memberIds().isEmpty()
                            && describeGroup().groupState().equals("CompletingRebalance");
            return waitsForLeader ? 0 : INDEPENDENT_WAIT_MS;
        }
        return switch (describeGroup().groupState()) {
            case "Empty" -> INDEPENDENT_WAIT_MS;
            case "PreparingRebalance" -> AMBIGUOUS_WAIT_MS;
            default -> SHORT_WAIT_MS;
        };
    }

    /// Sends the requests that the group's state requires of the other members, at most once each.
    void advanceRebalance() {
        removeRejectedMembers();
        var description = describeGroup();
        if (++rounds > ROUNDS_BEFORE_EVICTION) {
            unknownMembers(description).forEach(this::leave);
            if (!replacedId.isEmpty()) {
                leave(replacedId);
            }
        }
        switch (description.groupState()) {
            case "PreparingRebalance" -> {
                state.takeAbandoned(group).forEach(this::leave);
                state.members(group)
                        .forEach((client, member) ->
                                send(client, ApiKeys.JOIN_GROUP, member.joinRequest()));
            }
            case "CompletingRebalance" ->
                    state.members(group)
                            .forEach((client, member) -> {
                                if (isSyncing && !member.memberIds().isEmpty()) {
                                    send(client, ApiKeys.SYNC_GROUP, sync(member));
                                }
                            });
            default -> {} // The response is about to arrive.
        }
    }

    private ApiMessage sync(Member leader) {
        return GroupSteps.sync(state, group, leader, false);
    }

    /// Removes each member whose JoinGroup was rejected, as a real client would leave, so that the
    /// group does not wait for it.
    private void removeRejectedMembers() {
        for (var each : List.copyOf(sent)) {
            if (each.key() == ApiKeys.JOIN_GROUP
                    && !completed.contains(each)
                    && connections.apply(each.client()).hasResponse(0)
                    && readResponse(each) instanceof JoinGroupResponseData response
                    && response.errorCode() != Errors.NONE.code()) {
                state.removeMember(group, each.client());
                leave(((JoinGroupRequestData) each.request()).memberId());
            }
        }
    }

    /// Reads a response that has arrived.
    private ApiMessage readResponse(SentRequest each) {
        var response =
                connections
                        .apply(each.client())
                        .awaitResponse(each.correlationId(), each.key(), each.version());
        completed.add(each);
        state.onResponse(each.client(), each.request(), response);
        return response;
    }

    /// Returns the members whose ids no client knows, because their JoinGroup responses never
    /// arrived.
    private List<String> unknownMembers(DescribedGroup description) {
        var known = state.members(group).values().stream().map(Member::id).toList();
        return description.members().stream()
                .filter(member -> !member.clientId().equals(waitingClient))
                .map(DescribedGroupMember::memberId)
                .filter(id -> !known.contains(id))
                .toList();
    }

    private DescribedGroup describeGroup() {
        var request = new DescribeGroupsRequestData().setGroups(List.of(state.onWire(group)));
        var response =
                (DescribeGroupsResponseData)
                        connections
                                .apply("peers")
                                .sendAndReceive(ApiKeys.DESCRIBE_GROUPS, request, VERSION);
        return response.groups().getFirst();
    }

    private void leave(String memberId) {
        var member = new LeaveGroupRequestData.MemberIdentity().setMemberId(memberId);
        connections
                .apply("peers")
                .sendAndReceive(
                        ApiKeys.LEAVE_GROUP,
                        new LeaveGroupRequestData()
                                .setGroupId(state.onWire(group))
                                .setMembers(List.of(member)),
                        VERSION);
    }

    private void send(String client, ApiKeys key, ApiMessage request) {
        if (!client.equals(waitingClient)
                && sent.stream()
                        .noneMatch(each -> each.client().equals(client) && each.key() == key)) {
            short version = key == ApiKeys.SYNC_GROUP ? SYNC_VERSION : VERSION;
            int id = connections.apply(client).send(key, request, version);
            sent.add(new SentRequest(client, key, version, request, id));
        }
    }

    /// Reads the responses to the other members' requests, after the waiting client has received
    /// its own.
    void readRemainingResponses() {
        for (var each : sent) {
            if (completed.contains(each)) {
                continue;
            }
            if (each.key() == ApiKeys.JOIN_GROUP) {
                rejoinWaitingClient(each.client());
            }
            if (connections.apply(each.client()).hasResponse(RESPONSE_TIMEOUT_MS)) {
                readResponse(each);
            } else {
                disconnect.accept(each.client()); // The pending request would block all later ones.
            }
        }
    }

    /// Rejoins the waiting client if its request was rejected but it is still a member, because the
    /// other members then wait for it.
    private void rejoinWaitingClient(String peer) {
        var member = state.members(group).get(waitingClient);
        if (member == null
                || connections.apply(peer).hasResponse(SHORT_WAIT_MS)
                || !describeGroup().groupState().equals("PreparingRebalance")) {
            return;
        }
        // Use another connection, because the response on the first one has not been read yet.
        var response =
                connections
                        .apply(waitingClient + " again")
                        .sendAndReceive(ApiKeys.JOIN_GROUP, member.joinRequest(), VERSION);
        state.onResponse(waitingClient, member.joinRequest(), response);
    }
}
