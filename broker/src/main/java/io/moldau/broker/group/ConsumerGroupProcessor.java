package io.moldau.broker.group;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupView;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.broker.group.consumer.RegexQuery;
import io.moldau.broker.group.consumer.ResolvedRegex;
import io.moldau.broker.group.consumer.TopicsSnapshot;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Processes consumer protocol (KIP-848) requests for the groups of one coordinator shard. Must be
/// called on its serial executor.
final class ConsumerGroupProcessor {
    private final GroupCoordinatorShard groupShard;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final GroupStateWriter stateWriter;
    private final RebalanceRecorder recorder;
    private final Supplier<TopicsSnapshot> topics;

    ConsumerGroupProcessor(
            GroupCoordinatorShard groupShard,
            CoordinatorRuntime<GroupEntry> runtime,
            GroupStateWriter stateWriter,
            RebalanceRecorder recorder,
            Supplier<TopicsSnapshot> topics) {
        this.groupShard = groupShard;
        this.runtime = runtime;
        this.stateWriter = stateWriter;
        this.recorder = recorder;
        this.topics = topics;
    }

    /// Removes the members that have timed out.
    void expire(GroupEntry entry, ConsumerGroupAdapter adapter) {
        adapter.group.expire(groupShard.nowMs());
        afterStep(entry, adapter);
    }

    /// Records new rebalances, then downgrades the group or saves its changes. Must be called after
    /// every step.
    void afterStep(GroupEntry entry, ConsumerGroupAdapter adapter) {
        recorder.onConsumerGroupRebalances(entry.id(), adapter.group.takeRebalanceEvents());
        if (runtime.isLoaded(entry) && shouldDowngrade(entry, adapter)) {
            downgrade(entry, adapter);
        } else {
            stateWriter.saveMembers(entry, adapter);
            runtime.unloadOrSchedule(entry);
        }
    }

    // ---- migration ----

    private boolean shouldDowngrade(GroupEntry entry, ConsumerGroupAdapter adapter) {
        return adapter.group.classicMembers().areOnlyMembers()
                && groupShard.consumerSettings(entry.id()).migration().allowsDowngrade();
    }

    /// Converts the group to a classic group after its last consumer protocol member has left.
    private void downgrade(GroupEntry entry, ConsumerGroupAdapter adapter) {
        var view = adapter.group.view();
        var image = GroupMigration.downgraded(view, topics.get(), groupShard.nowMs());
        var generations =
                view.members().stream()
                        .map(ConsumerGroupView.Member::image)
                        .collect(Collectors.toMap(m -> m.memberId(), m -> m.epoch()));
        var classic =
                ClassicGroup.downgraded(
                        image, generations, groupShard.settings(), groupShard.nowMs());
        var successor = groupShard.replace(entry, classic);
        var deferred = adapter.deferredResponses().take();
        CommandWriter.logFailure(
                successor,
                stateWriter
                        .save(successor, image)
                        .thenAccept(outcome -> {
                            switch (outcome) {
                                case Outcome.Accepted _ -> deferred.completeSaved(_ -> true);
                                case Outcome.Rejected(var error, _)
                                        when error == Errors.COORDINATOR_NOT_AVAILABLE ->
                                        deferred.failWithUnknownOutcome();
                                case Outcome.Rejected _ ->
                                        deferred.fail(GroupEntry.notCoordinator(entry.id()));
                            }
                        }));
        runtime.unloadOrSchedule(successor);
    }

    /// Processes a ConsumerGroupHeartbeat for a classic group. A group that does not exist is
    /// represented as an empty classic group.
    private CompletableFuture<ConsumerHeartbeatResult> onHeartbeatToClassicGroup(
            GroupEntry entry,
            ClassicGroup classic,
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved) {
        var groupId = entry.id();
        if (classic.isDead()) {
            return CompletableFuture.completedFuture(
                    ConsumerGroupAdapter.deletionInProgress(groupId));
        }
        var settings = groupShard.consumerSettings(groupId);
        if (heartbeat.memberEpoch() != ConsumerHeartbeat.JOINING) {
            boolean isUpgradable = GroupMigration.mayUpgrade(classic, settings);
            var response =
                    ConsumerGroupAdapter.unknownMemberOrGroup(
                            groupId, isUpgradable && groupShard.exists(entry));
            runtime.unloadOrSchedule(entry);
            return runtime.ifStillCoordinator(entry, response);
        }
        var obstacle = GroupMigration.upgradeObstacle(classic, settings);
        if (obstacle.isPresent()) {
            return runtime.ifStillCoordinator(
                    entry, ConsumerGroupAdapter.cannotUpgrade(groupId, obstacle.get()));
        }
        return upgrade(entry, classic, heartbeat, resolved);
    }

    /// Converts a classic group to a consumer group, which continues to serve the classic members.
    ///
    /// @param joinHeartbeat the heartbeat of the joining member that triggers the upgrade
    private CompletableFuture<ConsumerHeartbeatResult> upgrade(
            GroupEntry entry,
            ClassicGroup classic,
            ConsumerHeartbeat joinHeartbeat,
            @Nullable ResolvedRegex resolved) {
        var upgraded = GroupMigration.upgraded(classic, topics.get(), groupShard.nowMs());
        var settings = groupShard.consumerSettings(entry.id());
        var group = ConsumerGroup.newOrUpgraded(upgraded, settings, groupShard.nowMs());
        var response =
                group.heartbeat(
                        joinHeartbeat, resolved, topics.get(), settings, groupShard.nowMs());
        if (response.error() != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(response); // A rejected join upgrades nothing.
        }
        var adapter = groupShard.adapt(group);
        var successor = groupShard.replace(entry, adapter);
        groupShard.step(entry, classic, new GroupEvent.Upgraded());
        var future = adapter.whenSaved(List.of(joinHeartbeat.memberId()), response);
        afterStep(successor, adapter);
        return future;
    }

    // ---- members ----

    /// The query to resolve before `heartbeat` is processed; empty if the member has no regular
    /// expression or its last result still applies.
    Optional<RegexQuery> regexQuery(
            String groupId, ConsumerHeartbeat heartbeat, TopicAuthorizer authorizer) {
        if (heartbeat.memberEpoch() < ConsumerHeartbeat.JOINING) {
            return Optional.empty();
        }
        return groupShard.read(
                groupId,
                entry -> {
                    var regex =
                            entry.group instanceof ConsumerGroupAdapter adapter
                                    ? adapter.group.regexOf(heartbeat)
                                    : heartbeat.regexOr(Optional.empty());
                    return regex.map(text ->
                                    new RegexQuery(
                                            text,
                                            topics.get(),
                                            authorizer.principal(),
                                            authorizer.aclVersion()))
                            .filter(query ->
                                    !(entry.group instanceof ConsumerGroupAdapter adapter
                                            && adapter.group.hasResolved(
                                                    heartbeat.memberId(), query)));
                });
    }

    /// Processes a ConsumerGroupHeartbeat.
    CompletableFuture<ConsumerHeartbeatResult> heartbeat(
            String groupId, ConsumerHeartbeat heartbeat, @Nullable ResolvedRegex resolved) {
        var entry = runtime.get(groupId);
        if (entry.group instanceof ClassicGroup classic) {
            return onHeartbeatToClassicGroup(entry, classic, heartbeat, resolved);
        }
        var adapter = (ConsumerGroupAdapter) entry.group;
        if (adapter.isDead()) {
            return CompletableFuture.completedFuture(
                    ConsumerGroupAdapter.deletionInProgress(groupId));
        }
        var response =
                adapter.group.heartbeat(
                        heartbeat,
                        resolved,
                        topics.get(),
                        groupShard.consumerSettings(groupId),
                        groupShard.nowMs());
        // The quorum rejects the saves of a deposed coordinator. A response that assigns partitions
        // without a save needs an explicit ownership check instead.
        boolean assignsWithoutSave =
                assignsNewPartitions(response, heartbeat)
                        && adapter.group.isSaved(heartbeat.memberId());
        var future =
                GroupResponse.fencesMember(response.error()) || assignsWithoutSave
                        ? runtime.ifStillCoordinator(entry, response)
                        : adapter.whenSaved(List.of(heartbeat.memberId()), response);
        afterStep(entry, adapter);
        return future;
    }

    /// Returns true if the response assigns a partition that is not among the owned partitions in
    /// the heartbeat.
    private static boolean assignsNewPartitions(
            ConsumerHeartbeatResult response, ConsumerHeartbeat heartbeat) {
        var assigned = response.assignment().orElse(Set.of());
        return !heartbeat.owned().orElse(assigned).containsAll(assigned);
    }

    /// Returns empty if the group does not exist or is a classic group.
    Optional<ConsumerGroupView> describe(String groupId) {
        var entry = runtime.get(groupId);
        var view =
                entry.group instanceof ConsumerGroupAdapter adapter
                        ? Optional.of(adapter.group.view())
                        : Optional.<ConsumerGroupView>empty();
        runtime.unloadOrSchedule(entry);
        return view;
    }

    /// Validates the member id and epoch of an OffsetFetch request.
    Errors validateOffsetFetch(String groupId, @Nullable String memberId, int memberEpoch) {
        var entry = runtime.get(groupId);
        var error =
                entry.group instanceof ConsumerGroupAdapter adapter
                        ? adapter.group.offsetFencing().validateFetch(memberId, memberEpoch)
                        : Errors.NONE;
        runtime.unloadOrSchedule(entry);
        return error;
    }
}
