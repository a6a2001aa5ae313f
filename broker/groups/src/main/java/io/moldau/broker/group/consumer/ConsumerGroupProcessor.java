package io.moldau.broker.group.consumer;

import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.classic.ClassicGroupEntry;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.metadata.MetadataCommand.GroupCommand;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Processes consumer protocol (KIP-848) requests for the groups of one coordinator shard, and
/// upgrades classic groups. Must be called on the shard's serial executor.
public final class ConsumerGroupProcessor {
    private final GroupContext context;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final ConsumerGroupType type;

    public ConsumerGroupProcessor(GroupContext context, ConsumerGroupType type) {
        this.context = context;
        this.runtime = context.runtime();
        this.type = type;
    }

    /// The query to resolve before `heartbeat` is processed; empty if the member has no regular
    /// expression or its last result still applies.
    ///
    /// @param toQuery creates the query for a regular expression
    public Optional<RegexQuery> regexQuery(
            String groupId, ConsumerHeartbeat heartbeat, Function<String, RegexQuery> toQuery) {
        if (heartbeat.memberEpoch() < ConsumerHeartbeat.JOINING) {
            return Optional.empty();
        }
        var group = consumerGroup(groupId).orElse(null);
        return group == null
                ? heartbeat.regexOr(Optional.empty()).map(toQuery)
                : group.regexOf(heartbeat)
                        .map(toQuery)
                        .filter(query -> !group.hasResolved(heartbeat.memberId(), query));
    }

    /// Returns empty if the group does not exist or has another type.
    public Optional<ConsumerGroupView> describe(String groupId) {
        return consumerGroup(groupId).map(ConsumerGroup::view);
    }

    private Optional<ConsumerGroup> consumerGroup(String groupId) {
        return context.read(
                groupId,
                entry ->
                        entry instanceof ConsumerGroupEntry consumer
                                ? Optional.of(consumer.consumerGroup())
                                : Optional.empty());
    }

    /// Processes a ConsumerGroupHeartbeat.
    public CompletableFuture<ConsumerHeartbeatResult> heartbeat(
            String groupId, ConsumerHeartbeat heartbeat, @Nullable ResolvedRegex resolved) {
        var entry = runtime.get(groupId);
        if (entry.group().isDead()) {
            return CompletableFuture.completedFuture(deletionInProgress(groupId));
        }
        if (entry instanceof ConsumerGroupEntry consumer) {
            return consumer.onHeartbeat(heartbeat, resolved);
        }
        if (entry instanceof ClassicGroupEntry classic) {
            return onHeartbeatToClassicGroup(classic, heartbeat, resolved);
        }
        runtime.unloadOrSchedule(entry);
        return runtime.ifStillCoordinator(
                entry,
                ConsumerHeartbeatResult.rejected(
                        Errors.GROUP_ID_NOT_FOUND,
                        "Group %s is not a consumer group.".formatted(groupId)));
    }

    /// A group that does not exist is represented as an empty classic group.
    private CompletableFuture<ConsumerHeartbeatResult> onHeartbeatToClassicGroup(
            ClassicGroupEntry entry,
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved) {
        var groupId = entry.id();
        var settings = type.settings(groupId, context.store().image());
        if (heartbeat.memberEpoch() != ConsumerHeartbeat.JOINING) {
            boolean isUpgradable = GroupMigration.mayUpgrade(entry.group(), settings);
            var response = unknownMemberOrGroup(groupId, isUpgradable && context.exists(entry));
            runtime.unloadOrSchedule(entry);
            return runtime.ifStillCoordinator(entry, response);
        }
        var obstacle = GroupMigration.upgradeObstacle(entry.group(), settings);
        if (obstacle.isPresent()) {
            return runtime.ifStillCoordinator(entry, cannotUpgrade(groupId, obstacle.get()));
        }
        return upgrade(entry, heartbeat, resolved, settings);
    }

    /// Converts a classic group to a consumer group, which continues to serve the classic members.
    ///
    /// @param joinHeartbeat the heartbeat of the joining member that triggers the upgrade
    private CompletableFuture<ConsumerHeartbeatResult> upgrade(
            ClassicGroupEntry entry,
            ConsumerHeartbeat joinHeartbeat,
            @Nullable ResolvedRegex resolved,
            ConsumerGroupSettings settings) {
        var topics = type.topics();
        long nowMs = context.nowMs();
        var upgraded = GroupMigration.upgraded(entry.group(), topics, nowMs);
        var group = ConsumerGroup.newOrUpgraded(upgraded, settings, nowMs);
        var response = group.heartbeat(joinHeartbeat, resolved, topics, settings, nowMs);
        if (response.error() != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(response); // A rejected join upgrades nothing.
        }
        if (group.savedBytes() > GroupCommand.COMPRESSIBLE_BYTES_MAX) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(
                    cannotUpgrade(
                            entry.id(),
                            "its members are too large to be saved at once; stop them before the first one joins with the consumer protocol"));
        }
        var successor = new ConsumerGroupEntry(group, entry.coordinatorEpoch(), context, type);
        runtime.replace(entry, successor);
        entry.onUpgraded();
        var future = successor.whenSaved(List.of(joinHeartbeat.memberId()), response);
        successor.afterStep();
        return future;
    }

    /// The retriable response to heartbeats while the group's deletion is in flight. A member that
    /// joined now would be deleted with the group.
    private static ConsumerHeartbeatResult deletionInProgress(String groupId) {
        return ConsumerHeartbeatResult.rejected(
                Errors.COORDINATOR_NOT_AVAILABLE, "Group %s is being deleted.".formatted(groupId));
    }

    /// The response to a member that joins a classic group that cannot be converted.
    private static ConsumerHeartbeatResult cannotUpgrade(String groupId, String reason) {
        return ConsumerHeartbeatResult.rejected(
                Errors.GROUP_ID_NOT_FOUND,
                "The classic group %s cannot be converted to a consumer group: %s."
                        .formatted(groupId, reason));
    }

    /// The response to a heartbeat from a member of a consumer group that is now a classic group or
    /// no longer exists.
    ///
    /// @param exists if false, the error is `GROUP_ID_NOT_FOUND`, which clients treat as fatal
    private static ConsumerHeartbeatResult unknownMemberOrGroup(String groupId, boolean exists) {
        return exists
                ? ConsumerHeartbeatResult.rejected(
                        Errors.UNKNOWN_MEMBER_ID, "The member is not in the group and must rejoin.")
                : ConsumerHeartbeatResult.rejected(
                        Errors.GROUP_ID_NOT_FOUND, "Group %s does not exist.".formatted(groupId));
    }
}
