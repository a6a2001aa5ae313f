package io.moldau.broker.group;

import io.moldau.broker.group.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.GroupResponse.MemberLeaveResult;
import io.moldau.broker.group.GroupResponse.SyncGroupResult;
import io.moldau.broker.group.consumer.ClassicMemberIdentity;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.broker.group.consumer.TopicsSnapshot;
import java.util.ArrayList;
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
final class ClassicMemberProcessor {
    private final GroupCoordinatorShard groupShard;
    private final ConsumerGroupProcessor consumerGroups;
    private final Supplier<TopicsSnapshot> topics;

    ClassicMemberProcessor(
            GroupCoordinatorShard groupShard,
            ConsumerGroupProcessor consumerGroups,
            Supplier<TopicsSnapshot> topics) {
        this.groupShard = groupShard;
        this.consumerGroups = consumerGroups;
        this.topics = topics;
    }

    void step(GroupEntry entry, ConsumerGroupAdapter adapter, GroupEvent event) {
        switch (event) {
            case GroupEvent.Join join -> onJoin(entry, adapter, join);
            case GroupEvent.Sync sync -> onSync(entry, adapter, sync);
            case GroupEvent.Heartbeat heartbeat -> onHeartbeat(entry, adapter, heartbeat);
            case GroupEvent.Leave leave -> onLeave(entry, adapter, leave);
            // These events apply only to classic groups.
            case GroupEvent.Tick _, GroupEvent.Resign _, GroupEvent.Upgraded _ -> {}
            case GroupEvent.Saved _, GroupEvent.NotSaved _ -> {}
        }
        consumerGroups.afterStep(entry, adapter);
    }

    /// Sends the response once the members in `memberIds` are saved, so that it remains valid after
    /// a coordinator failover.
    private void respond(
            GroupEntry entry,
            ConsumerGroupAdapter adapter,
            Caller caller,
            Set<String> memberIds,
            GroupResponse response) {
        var futureCaller = (FutureCaller<?>) caller;
        var _ =
                adapter.whenSaved(memberIds, response)
                        .whenComplete((savedResponse, failure) -> {
                            if (failure == null) {
                                groupShard.respond(entry, futureCaller, savedResponse);
                            } else {
                                futureCaller.fail(failure);
                            }
                        });
    }

    // ---- JoinGroup ----

    private void onJoin(GroupEntry entry, ConsumerGroupAdapter adapter, GroupEvent.Join join) {
        var subscription =
                join.protocols().isEmpty()
                        ? Optional.<ConsumerProtocolSubscription>empty()
                        : ClassicSubscriptions.read(join.protocols().getFirst().metadata());
        var error = validateJoin(adapter, join, subscription);
        if (error != Errors.NONE) {
            respond(
                    entry,
                    adapter,
                    join.caller(),
                    Set.of(),
                    JoinGroupResult.rejected(error, join.memberId()));
            return;
        }
        boolean isNew = join.memberId().isEmpty();
        if (isNew && join.requiresKnownMemberId() && join.instanceId().isEmpty()) {
            var required = JoinGroupResult.rejected(Errors.MEMBER_ID_REQUIRED, join.newMemberId());
            respond(entry, adapter, join.caller(), Set.of(), required);
            return;
        }
        var memberId = isNew ? join.newMemberId() : join.memberId();
        var result =
                adapter.group.heartbeat(
                        toHeartbeat(join, memberId, subscription.orElseThrow()),
                        null,
                        topics.get(),
                        groupShard.consumerSettings(entry.id()),
                        groupShard.nowMs());
        respond(
                entry,
                adapter,
                join.caller(),
                Set.of(memberId),
                result.error() == Errors.NONE
                        ? joinResult(join, memberId, result.memberEpoch())
                        : JoinGroupResult.rejected(result.error(), join.memberId()));
    }

    private Errors validateJoin(
            ConsumerGroupAdapter adapter,
            GroupEvent.Join join,
            Optional<ConsumerProtocolSubscription> subscription) {
        var settings = groupShard.settings();
        if (join.sessionTimeoutMs() < settings.minSessionTimeoutMs()
                || join.sessionTimeoutMs() > settings.maxSessionTimeoutMs()) {
            return Errors.INVALID_SESSION_TIMEOUT;
        }
        if (adapter.isDead() || adapter.isEmpty()) { // It will be a classic group shortly.
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var names = join.protocols().stream().map(GroupEvent.Protocol::name).toList();
        if (settings.consumers().migration() == MigrationPolicy.DISABLED
                || !join.protocolType().equals(ClassicSubscriptions.CONSUMER)
                || subscription.isEmpty()
                || !adapter.group.classicMembers().supportsProtocols(names)) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (join.memberId().isEmpty()) {
            return Errors.NONE;
        }
        var owned = GroupMigration.owned(subscription.get(), topics.get());
        return adapter.group
                .classicMembers()
                .validateJoin(join.memberId(), join.instanceId(), owned);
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

    private void onSync(GroupEntry entry, ConsumerGroupAdapter adapter, GroupEvent.Sync sync) {
        var identity =
                new ClassicMemberIdentity(sync.memberId(), sync.instanceId(), sync.generation());
        var error =
                adapter.group.classicMembers().validate(identity) == Errors.NONE
                                && !matchesJoinProtocol(adapter, sync)
                        ? Errors.INCONSISTENT_GROUP_PROTOCOL
                        : adapter.group.classicSync(identity, groupShard.nowMs());
        respond(
                entry,
                adapter,
                sync.caller(),
                Set.of(sync.memberId()),
                error == Errors.NONE ? syncResult(adapter, sync) : SyncGroupResult.rejected(error));
    }

    private static boolean matchesJoinProtocol(ConsumerGroupAdapter adapter, GroupEvent.Sync sync) {
        var classicMetadata = adapter.group.classicMembers().get(sync.memberId()).orElseThrow();
        return sync.protocolType().map(ClassicSubscriptions.CONSUMER::equals).orElse(true)
                && sync.protocolName()
                        .map(name ->
                                classicMetadata.protocols().stream()
                                        .anyMatch(protocol -> protocol.name().equals(name)))
                        .orElse(true);
    }

    private SyncGroupResult syncResult(ConsumerGroupAdapter adapter, GroupEvent.Sync sync) {
        var classicMetadata = adapter.group.classicMembers().get(sync.memberId()).orElseThrow();
        var metadata = classicMetadata.protocols().getFirst().metadata();
        return new SyncGroupResult(
                Errors.NONE,
                Optional.of(ClassicSubscriptions.CONSUMER),
                sync.protocolName(),
                ClassicAssignments.write(
                        adapter.group.assigned(sync.memberId()), metadata, topics.get()));
    }

    private void onHeartbeat(
            GroupEntry entry, ConsumerGroupAdapter adapter, GroupEvent.Heartbeat heartbeat) {
        var identity =
                new ClassicMemberIdentity(
                        heartbeat.memberId(), heartbeat.instanceId(), heartbeat.generation());
        var error =
                adapter.group.classicHeartbeat(
                        identity,
                        topics.get(),
                        groupShard.consumerSettings(entry.id()),
                        groupShard.nowMs());
        respond(entry, adapter, heartbeat.caller(), Set.of(), new HeartbeatResult(error));
    }

    private void onLeave(GroupEntry entry, ConsumerGroupAdapter adapter, GroupEvent.Leave leave) {
        var results = adapter.group.inOneEpoch(topics.get(), () -> remove(adapter, leave));
        respond(
                entry,
                adapter,
                leave.caller(),
                adapter.group.unsaved(),
                new LeaveGroupResult(results));
    }

    private List<MemberLeaveResult> remove(ConsumerGroupAdapter adapter, GroupEvent.Leave leave) {
        var results = new ArrayList<MemberLeaveResult>();
        for (var member : leave.members()) {
            var error =
                    adapter.group.removeMember(
                            member.memberId(),
                            member.instanceId(),
                            ClassicLeaveProcessor.kindOf(member),
                            ClassicLeaveProcessor.describeLeave(member),
                            groupShard.nowMs());
            results.add(new MemberLeaveResult(member.memberId(), member.instanceId(), error));
        }
        return results;
    }
}
