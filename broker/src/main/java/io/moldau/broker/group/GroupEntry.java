package io.moldau.broker.group;

import io.moldau.broker.coordinator.CoordinatorEntry;
import org.apache.kafka.common.errors.NotCoordinatorException;

/// A group that is loaded in its coordinator shard.
final class GroupEntry extends CoordinatorEntry {
    final Group group;

    GroupEntry(Group group, int coordinatorEpoch) {
        super(coordinatorEpoch);
        this.group = group;
    }

    /// Creates the exception for a request to a group that this node does not coordinate.
    static NotCoordinatorException notCoordinator(String groupId) {
        return new NotCoordinatorException(
                "Group %s is not coordinated by this node.".formatted(groupId));
    }

    @Override
    public String id() {
        return group.groupId();
    }

    @Override
    protected boolean isIdle() {
        return group.isIdle();
    }

    @Override
    protected boolean isDead() {
        return group.isDead();
    }

    @Override
    protected long wakeAtMs() {
        return group.wakeAtMs();
    }

    @Override
    protected boolean hasUnsavedChanges() {
        return !group.isDead()
                && group instanceof ConsumerGroupAdapter adapter
                && !adapter.group.isSaved();
    }
}
