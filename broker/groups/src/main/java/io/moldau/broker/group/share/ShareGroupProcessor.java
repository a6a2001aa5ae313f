package io.moldau.broker.group.share;

import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.metadata.MetadataCommand.AlterShareOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.share.ShareStartOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Processes the requests for the share groups of one coordinator shard. Must be called on its
/// serial executor.
public final class ShareGroupProcessor {
    private final GroupContext context;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final ShareGroupType type;

    public ShareGroupProcessor(GroupContext context, ShareGroupType type) {
        this.context = context;
        this.runtime = context.runtime();
        this.type = type;
    }

    public CompletableFuture<ShareHeartbeatResult> heartbeat(
            String groupId, ShareHeartbeat heartbeat) {
        var entry = liveEntry(groupId);
        var group = groupOf(entry, heartbeat.memberEpoch() == ShareHeartbeat.JOINING);
        if (group == null) {
            return rejectLater(
                    entry,
                    ShareHeartbeatResult.rejected(
                            Errors.GROUP_ID_NOT_FOUND, notFoundMessage(entry)));
        }
        var image = context.store().image();
        var result =
                group.heartbeat(heartbeat, image, type.settings(groupId, image), context.nowMs());
        if (result.error() == Errors.NONE) {
            return entryOf(group, entry).afterStep().thenApply(_ -> result);
        }
        runtime.unloadOrSchedule(entry);
        return Group.fencesMember(result.error())
                ? runtime.ifStillCoordinator(entry, result)
                : CompletableFuture.completedFuture(result);
    }

    /// @return empty if the group does not exist or has another type
    public Optional<ShareGroupView> describe(String groupId) {
        return context.read(
                groupId,
                entry ->
                        entry instanceof ShareGroupEntry share && !share.group().isDead()
                                ? Optional.of(share.shareGroup().view())
                                : Optional.empty());
    }

    /// Sets start offsets of an empty group, which is created if it does not exist.
    public CompletableFuture<Outcome> alterOffsets(String groupId, List<ShareStartOffset> offsets) {
        var image = context.store().image();
        var settings = type.settings(groupId, image);
        // An offset that replaces a stored one adds nothing.
        var group = image.shareGroups().group(groupId);
        var topics =
                offsets.stream()
                        .filter(offset ->
                                group == null
                                        || !group.partitions(offset.topicId())
                                                .containsKey(offset.partition()))
                        .map(offset -> image.topicName(offset.topicId()))
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet());
        if (SharePartitionLimit.isExceeded(groupId, topics, image, settings)) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(
                            Errors.POLICY_VIOLATION, SharePartitionLimit.message(settings)));
        }
        return alter(groupId, true, offsets, List.of());
    }

    /// Deletes an empty group's state for the given topics.
    public CompletableFuture<Outcome> deleteOffsets(String groupId, List<Uuid> topics) {
        return alter(groupId, false, List.of(), topics);
    }

    private CompletableFuture<Outcome> alter(
            String groupId,
            boolean mayCreate,
            List<ShareStartOffset> offsets,
            List<Uuid> deletedTopics) {
        var entry = liveEntry(groupId);
        var group = groupOf(entry, mayCreate);
        if (group == null) {
            return rejectLater(
                    entry, new Outcome.Rejected(Errors.GROUP_ID_NOT_FOUND, notFoundMessage(entry)));
        }
        if (group.size() > 0) {
            return rejectLater(
                    entry,
                    new Outcome.Rejected(Errors.NON_EMPTY_GROUP, Errors.NON_EMPTY_GROUP.message()));
        }
        // If a member joins before the command is applied, the state machine rejects the command.
        return entryOf(group, entry)
                .afterStep()
                .thenCompose(_ -> {
                    var current = liveEntry(groupId);
                    return context.commandWriter()
                            .submit(
                                    current,
                                    new AlterShareOffsets(
                                            groupId,
                                            offsets,
                                            deletedTopics,
                                            current.coordinatorEpoch()));
                });
    }

    /// @throws CoordinatorNotAvailableException while the group's deletion is in flight
    private GroupEntry liveEntry(String groupId) {
        var entry = runtime.get(groupId);
        if (entry.group().isDead()) {
            throw new CoordinatorNotAvailableException(
                    "Group %s is being deleted.".formatted(groupId));
        }
        return entry;
    }

    /// Returns the entry's share group, a new one if the ID is unused, or null.
    private @Nullable ShareGroup groupOf(GroupEntry entry, boolean mayCreate) {
        if (entry instanceof ShareGroupEntry share) {
            return share.shareGroup();
        }
        return mayCreate && !context.exists(entry) ? ShareGroup.created(entry.id()) : null;
    }

    private ShareGroupEntry entryOf(ShareGroup group, GroupEntry entry) {
        if (entry instanceof ShareGroupEntry share) {
            return share;
        }
        var created = new ShareGroupEntry(group, entry.coordinatorEpoch(), context);
        runtime.replace(entry, created);
        return created;
    }

    private String notFoundMessage(GroupEntry entry) {
        return (context.exists(entry) ? "Group %s is not a share group." : "Group %s not found.")
                .formatted(entry.id());
    }

    /// Sends a rejection that clients do not retry, once this node is known to be the coordinator.
    private <T> CompletableFuture<T> rejectLater(GroupEntry entry, T rejection) {
        runtime.unloadOrSchedule(entry);
        return runtime.ifStillCoordinator(entry, rejection);
    }
}
