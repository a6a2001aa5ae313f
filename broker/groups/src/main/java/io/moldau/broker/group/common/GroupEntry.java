package io.moldau.broker.group.common;

import io.moldau.broker.coordinator.CoordinatorEntry;
import org.apache.kafka.common.errors.NotCoordinatorException;

/// A group that is loaded in its coordinator shard. Each group type has a subclass, which saves the
/// group's changes and sends its responses. Must be used on the shard's serial executor.
public abstract class GroupEntry extends CoordinatorEntry {
    /// True if the group is dead because it has expired. A retry of its removal must not delete its
    /// offsets either.
    boolean leavesOffsets;

    protected GroupEntry(int coordinatorEpoch) {
        super(coordinatorEpoch);
    }

    /// Creates the exception for a request to a group that this node does not coordinate.
    public static NotCoordinatorException notCoordinator(String groupId) {
        return new NotCoordinatorException(
                "Group %s is not coordinated by this node.".formatted(groupId));
    }

    public abstract Group group();

    /// Processes the timeouts that have elapsed.
    public abstract void onTimer();

    /// Fails all pending requests, because this node no longer coordinates the group.
    public abstract void onResigned();

    public abstract void onSettingsChanged();

    /// Returns the number of members that count toward the node's limit.
    public abstract long memberCount();

    /// Returns the size of the opaque member metadata and assignments.
    public abstract long memberBytes();

    @Override
    public final String id() {
        return group().groupId();
    }

    @Override
    protected final boolean isIdle() {
        return group().isIdle();
    }

    @Override
    protected final boolean isDead() {
        return group().isDead();
    }

    @Override
    protected final long wakeAtMs() {
        return group().wakeAtMs();
    }
}
