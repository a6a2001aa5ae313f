package io.moldau.broker.group.consumer;

import io.moldau.broker.group.classic.Caller;
import io.moldau.broker.group.classic.ClassicAssignments;
import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.classic.GroupResponse;
import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;

/// Processes classic protocol requests for a consumer group, which can have classic members during
/// an online migration. Must be called on the coordinator shard's serial executor.
///
/// There is no group-wide join phase and no leader. Each member rejoins when its heartbeat returns
/// `REBALANCE_IN_PROGRESS`, and receives the partitions of its target assignment that no other
/// member owns.
record ClassicMemberProcessor(
        ConsumerGroup group,
        Supplier<ConsumerGroupSettings> consumerSettings,
        Supplier<TopicsSnapshot> topics,
        Responder responder) {
    interface Responder {
        /// Sends the response once the members in `memberIds` are saved, so that it remains valid
        /// after a coordinator failover.
        void respond(Caller caller, Set<String> memberIds, GroupResponse response);
    }

    void step(GroupEvent event, long nowMs) {
        switch (event) {
            case GroupEvent.Join join -> onJoin(join, nowMs);
            case GroupEvent.Sync sync -> onSync(sync, nowMs);
            case GroupEvent.Heartbeat heartbeat -> onHeartbeat(heartbeat, nowMs);
            case GroupEvent.Leave leave -> onLeave(leave, nowMs);
            // These events apply only to classic groups.
            case GroupEvent.Tick _, GroupEvent.Resign _, GroupEvent.Upgraded _ -> {}
            case GroupEvent.Saved _, GroupEvent.NotSaved _ -> {}
        }
    }

    // ---- JoinGroup ----

    private void onJoin(GroupEvent.Join join, long nowMs) {
        var subscription =
                join.protocols().isEmpty()
                        ? Optional.<ConsumerProtocolSubscription>empty()
                        : ClassicSubscriptions.read(join.protocols().getFirst().metadata());
        var error = validateJoin(join, subscription);
        if (error != Errors.NONE) {
            responder.respond(join.caller(), Set.of(), JoinGroupResult.rejected(error, ""));
            return;
        }
        boolean isNew = join.memberId().isEmpty();
        if (isNew && join.requiresKnownMemberId() && join.instanceId().isEmpty()) {
            var required = JoinGroupResult.rejected(Errors.MEMBER_ID_REQUIRED, join.newMemberId());
            responder.respond(join.caller(), Set.of(), required);
            return;
        }
        var memberId = isNew ? join.newMemberId() : join.memberId();
        var result =
                group.heartbeat(
                        toHeartbeat(join, memberId, subscription.orElseThrow()),
                        null,
                        topics.get(),
                        consumerSettings.get(),
                        nowMs);
        responder.respond(
                join.caller(),
                Set.of(memberId),
                result.error() == Errors.NONE
                        ? joinResult(join, memberId, result.memberEpoch())
                        : JoinGroupResult.rejected(result.error(), ""));
    }

    private Errors validateJoin(
            GroupEvent.Join join, Optional<ConsumerProtocolSubscription> subscription) {
        if (group.isEmpty()) { // It will be a classic group shortly.
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var names = join.protocols().stream().map(GroupEvent.Protocol::name).toList();
        if (consumerSettings.get().migration() == MigrationPolicy.DISABLED
                || !join.protocolType().equals(ClassicSubscriptions.CONSUMER)
                || subscription.isEmpty()
                || !group.classicMembers().supportsProtocols(names)) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (join.memberId().isEmpty()) {
            return Errors.NONE;
        }
        var owned = GroupMigration.owned(subscription.get(), topics.get());
        return group.classicMembers().validateJoin(join.memberId(), join.instanceId(), owned);
    }

    /// Converts a JoinGroup request to a joining heartbeat with all fields set.
    private ConsumerHeartbeat toHeartbeat(
            GroupEvent.Join join, String memberId, ConsumerProtocolSubscription subscription) {
        return new ConsumerHeartbeat(
                memberId,
                ConsumerHeartbeat.JOINING,
                join.instanceId(),
                Optional.ofNullable(subscription.rackId()),
                join.rebalanceTimeoutMs(),
                Optional.of(List.copyOf(subscription.topics())),
                Optional.of(""),
                Optional.empty(),
                Optional.of(GroupMigration.owned(subscription, topics.get())),
                join.clientId(),
                join.clientHost(),
                Optional.of(GroupMigration.classic(join.sessionTimeoutMs(), join.protocols())));
    }

    private static JoinGroupResult joinResult(
            GroupEvent.Join join, String memberId, int generation) {
        return new JoinGroupResult(
                Errors.NONE,
                memberId,
                generation,
                Optional.of(ClassicSubscriptions.CONSUMER),
                Optional.of(join.protocols().getFirst().name()),
                "",
                false,
                List.of());
    }

    // ---- SyncGroup, Heartbeat and LeaveGroup ----

    private void onSync(GroupEvent.Sync sync, long nowMs) {
        var identity =
                new ClassicMemberIdentity(sync.memberId(), sync.instanceId(), sync.generation());
        var error =
                group.classicMembers().validate(identity) == Errors.NONE
                                && !matchesJoinProtocol(sync)
                        ? Errors.INCONSISTENT_GROUP_PROTOCOL
                        : group.classicSync(identity, nowMs);
        responder.respond(
                sync.caller(),
                Set.of(sync.memberId()),
                error == Errors.NONE ? syncResult(sync) : SyncGroupResult.rejected(error));
    }

    private boolean matchesJoinProtocol(GroupEvent.Sync sync) {
        var classicMetadata = group.classicMembers().get(sync.memberId()).orElseThrow();
        return sync.protocolType().map(ClassicSubscriptions.CONSUMER::equals).orElse(true)
                && sync.protocolName()
                        .map(name ->
                                classicMetadata.protocols().stream()
                                        .anyMatch(protocol -> protocol.name().equals(name)))
                        .orElse(true);
    }

    private SyncGroupResult syncResult(GroupEvent.Sync sync) {
        var classicMetadata = group.classicMembers().get(sync.memberId()).orElseThrow();
        var metadata = classicMetadata.protocols().getFirst().metadata();
        return new SyncGroupResult(
                Errors.NONE,
                Optional.of(ClassicSubscriptions.CONSUMER),
                sync.protocolName(),
                ClassicAssignments.write(
                        group.assigned(sync.memberId()), metadata, topics.get()::nameOf));
    }

    private void onHeartbeat(GroupEvent.Heartbeat heartbeat, long nowMs) {
        var identity =
                new ClassicMemberIdentity(
                        heartbeat.memberId(), heartbeat.instanceId(), heartbeat.generation());
        var error = group.classicHeartbeat(identity, topics.get(), consumerSettings.get(), nowMs);
        responder.respond(heartbeat.caller(), Set.of(), new HeartbeatResult(error));
    }

    private void onLeave(GroupEvent.Leave leave, long nowMs) {
        var results = group.leave(leave.members(), topics.get(), nowMs);
        responder.respond(leave.caller(), group.unsaved(), new LeaveGroupResult(results));
    }
}
