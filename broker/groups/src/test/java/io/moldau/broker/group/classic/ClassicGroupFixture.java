package io.moldau.broker.group.classic;

import static io.moldau.broker.group.GroupSettingsVariants.withInitialRebalanceDelayMs;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.metadata.GroupImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// A classic group in virtual time, with clients that behave like Kafka's. Saves complete
/// immediately unless [#holdSaves] is set.
public final class ClassicGroupFixture {
    static final int SESSION_MS = 10_000;
    static final int REBALANCE_MS = 60_000;

    ClassicGroup group;
    long nowMs = 1_000_000;
    boolean holdSaves;
    final Deque<GroupEffect.Save> held = new ArrayDeque<>();
    final List<GroupEffect.Rebalanced> rebalances = new ArrayList<>();
    final List<GroupImage> saved = new ArrayList<>();
    private final GroupCoordinatorSettings settings;
    private int ids;

    ClassicGroupFixture(GroupCoordinatorSettings settings) {
        this.settings = settings;
        this.group = ClassicGroup.empty("orders", settings.classic(), nowMs);
    }

    /// Creates a group without an initial rebalance delay.
    static ClassicGroupFixture withoutInitialDelay() {
        return new ClassicGroupFixture(
                withInitialRebalanceDelayMs(GroupCoordinatorSettings.defaults(), 0));
    }

    /// Creates a consumer that subscribes to topic `t` and supports `range`.
    Client client(String name) {
        return new Client(name);
    }

    Client staticClient(String instance) {
        var client = new Client(instance);
        client.instance = Optional.of(instance);
        return client;
    }

    /// Advances the time and fires every timer that becomes due.
    void advance(long ms) {
        long untilMs = nowMs + ms;
        while (group.wakeAtMs() <= untilMs) {
            nowMs = Math.max(nowMs, group.wakeAtMs());
            step(new GroupEvent.Tick());
        }
        nowMs = untilMs;
    }

    /// Restarts the coordinator from the last saved state.
    void restart() {
        group = ClassicGroup.restored(saved.getLast(), settings.classic(), nowMs);
        held.clear();
    }

    void step(GroupEvent event) {
        for (var effect : group.step(event, nowMs)) {
            switch (effect) {
                case GroupEffect.Respond(var caller, var response) ->
                        ((RecordingCaller) caller).onResponse(response);
                case GroupEffect.Save save -> held.add(save);
                case GroupEffect.Rebalanced rebalanced -> rebalances.add(rebalanced);
            }
        }
        if (!holdSaves) {
            completeSaves();
        }
    }

    void completeSaves() {
        while (!held.isEmpty()) {
            var save = held.poll();
            saved.add(save.group());
            step(new GroupEvent.Saved(save.saveId()));
        }
    }

    void failSaves(Errors error) {
        var failed = List.copyOf(held);
        held.clear();
        failed.forEach(save -> step(new GroupEvent.NotSaved(save.saveId(), error)));
    }

    public static ByteString subscription(String... topics) {
        return subscription(ByteString.EMPTY, topics);
    }

    static ByteString subscription(ByteString userData, String... topics) {
        var data =
                new ConsumerProtocolSubscription()
                        .setTopics(Arrays.asList(topics))
                        .setUserData(userData.asReadOnlyByteBuffer());
        ByteBuffer bytes = MessageUtil.toVersionPrefixedByteBuffer((short) 1, data);
        return ByteString.copyFrom(bytes);
    }

    /// Records the response to one request.
    static final class RecordingCaller implements Caller {
        private GroupResponse response;

        void onResponse(GroupResponse received) {
            if (response != null) {
                throw new AssertionError("responded twice: " + response + ", then " + received);
            }
            response = received;
        }

        boolean isPending() {
            return response == null;
        }

        <A extends GroupResponse> A as(Class<A> type) {
            if (response == null) {
                throw new AssertionError("no response yet");
            }
            return type.cast(response);
        }

        Errors error() {
            return switch (response) {
                case GroupResponse.JoinGroupResult joined -> joined.error();
                case GroupResponse.SyncGroupResult synced -> synced.error();
                case GroupResponse.HeartbeatResult heartbeat -> heartbeat.error();
                case GroupResponse.LeaveGroupResult left -> left.members().getFirst().error();
            };
        }
    }

    final class Client {
        final String name;
        String memberId = "";
        Optional<String> instance = Optional.empty();
        int sessionMs = SESSION_MS;
        int rebalanceMs = REBALANCE_MS;
        boolean requiresKnownMemberId = true;
        boolean supportsSkipAssignment = true;
        String reason = "";
        String protocolType = "consumer";
        final Map<String, ByteString> protocols = new LinkedHashMap<>();
        RecordingCaller join;
        RecordingCaller sync;

        Client(String name) {
            this.name = name;
            protocols.put("range", subscription("t"));
        }

        Client withProtocols(String... names) {
            protocols.clear();
            for (var protocol : names) {
                protocols.put(protocol, subscription("t"));
            }
            return this;
        }

        Client withRebalanceMs(int ms) {
            rebalanceMs = ms;
            return this;
        }

        Client subscribedTo(String... topics) {
            protocols.replaceAll((_, _) -> subscription(topics));
            return this;
        }

        /// Sends JoinGroup, and sends it again after `MEMBER_ID_REQUIRED`.
        Client joins() {
            sendJoin();
            if (!join.isPending() && join.error() == Errors.MEMBER_ID_REQUIRED) {
                adoptMemberId();
                sendJoin();
            }
            adoptMemberId();
            return this;
        }

        RecordingCaller sendJoin() {
            join = new RecordingCaller();
            step(
                    new GroupEvent.Join(
                            join,
                            memberId,
                            name + "-" + ++ids,
                            instance,
                            name,
                            "/127.0.0.1",
                            sessionMs,
                            rebalanceMs,
                            protocolType,
                            protocols.entrySet().stream()
                                    .map(p -> new Protocol(p.getKey(), p.getValue()))
                                    .toList(),
                            requiresKnownMemberId,
                            supportsSkipAssignment,
                            reason));
            return join;
        }

        void adoptMemberId() {
            if (!join.isPending()) {
                memberId = joined().memberId();
            }
        }

        /// Joins without a member id, as a restarted process does.
        Client restarts() {
            memberId = "";
            return joins();
        }

        GroupResponse.JoinGroupResult joined() {
            return join.as(GroupResponse.JoinGroupResult.class);
        }

        int generation() {
            return joined().generation();
        }

        boolean isLeader() {
            return joined().leaderId().equals(memberId);
        }

        /// Sends SyncGroup with an assignment for each member in the join response, derived from
        /// the member id.
        Client syncs() {
            adoptMemberId();
            var assignments = new HashMap<String, ByteString>();
            for (var member : joined().members()) {
                assignments.put(member.memberId(), assignmentFor(member.memberId()));
            }
            return syncs(assignments);
        }

        Client syncs(Map<String, ByteString> assignments) {
            sync = new RecordingCaller();
            step(
                    new GroupEvent.Sync(
                            sync,
                            memberId,
                            instance,
                            generation(),
                            joined().protocolType(),
                            joined().protocolName(),
                            assignments));
            return this;
        }

        RecordingCaller sendSync(Function<GroupEvent.Sync, GroupEvent.Sync> change) {
            sync = new RecordingCaller();
            var request =
                    new GroupEvent.Sync(
                            sync,
                            memberId,
                            instance,
                            generation(),
                            Optional.of("consumer"),
                            Optional.of("range"),
                            Map.of());
            step(change.apply(request));
            return sync;
        }

        ByteString assignmentFor(String member) {
            return ByteString.copyFromUtf8("assignment of " + member);
        }

        String assignment() {
            return sync.as(GroupResponse.SyncGroupResult.class).assignment().toStringUtf8();
        }

        Errors heartbeats() {
            return heartbeats(generation());
        }

        Errors heartbeats(int generation) {
            var caller = new RecordingCaller();
            step(new GroupEvent.Heartbeat(caller, memberId, instance, generation));
            return caller.error();
        }

        Errors leaves(String leaveReason) {
            var caller = new RecordingCaller();
            step(
                    new GroupEvent.Leave(
                            caller,
                            List.of(
                                    new GroupEvent.LeavingMember(
                                            memberId, instance, leaveReason))));
            return caller.error();
        }

        Errors commits() {
            return group.validateCommit(memberId, instance, generation(), nowMs);
        }
    }

    /// Makes the group stable with these members.
    void stable(Client... clients) {
        for (var client : clients) {
            client.joins();
        }
        // Existing members must rejoin when new members join.
        for (int round = 0; round < clients.length && !group.isStable(); round++) {
            for (var client : clients) {
                if (!client.join.isPending() && group.stateName().equals("PreparingRebalance")) {
                    client.joins();
                }
            }
            advance(0);
        }
        for (var client : clients) {
            client.syncs();
        }
    }
}
