package io.moldau.broker.group.share;

import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.share.ShareGroupChange;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A loaded share group. A response waits for all earlier changes of the group, so that a member's
/// share partitions exist before it learns of them.
final class ShareGroupEntry extends HeartbeatGroupEntry {
    private final ShareGroup group;
    private final ShareGroupAdapter adapter;

    private @Nullable ShareGroupChange changeInFlight;

    // Saves are numbered from 1.
    private long lastBegunSave;
    private long lastAcceptedSave;

    ShareGroupEntry(ShareGroup group, int coordinatorEpoch, GroupContext context) {
        super(coordinatorEpoch, context);
        this.group = group;
        this.adapter = new ShareGroupAdapter(group);
    }

    @Override
    public Group group() {
        return adapter;
    }

    ShareGroup shareGroup() {
        return group;
    }

    /// Records new rebalances and saves the changes. Must be called after every step.
    ///
    /// @return completes on the serial executor once the current state is saved
    CompletableFuture<Void> afterStep() {
        context.recorder().onReassigned(ShareGroupType.NAME, id(), group.takeRebalanceEvents());
        long requiredSave = group.isUnsaved() ? lastBegunSave + 1 : lastBegunSave;
        var saved = deferredResponses.<Void>when(() -> lastAcceptedSave >= requiredSave, null);
        saveAndSchedule();
        return saved;
    }

    @Override
    protected boolean hasChangesToSave() {
        return group.isUnsaved() || group.hasPartialSave();
    }

    @Override
    protected MetadataCommand beginSave() {
        if (!group.hasPartialSave()) {
            lastBegunSave++;
        }
        changeInFlight = group.takeChange();
        return new ChangeShareGroup(changeInFlight, coordinatorEpoch());
    }

    @Override
    protected void onSaveCompleted(boolean isAccepted) {
        if (!isAccepted) {
            group.onNotSaved(Objects.requireNonNull(changeInFlight));
        } else if (!group.hasPartialSave()) {
            lastAcceptedSave = lastBegunSave;
        }
        changeInFlight = null;
    }

    @Override
    public void onTimer() {
        group.expire(context.nowMs());
        var _ = afterStep();
    }

    @Override
    public long memberCount() {
        return group.size();
    }

    @Override
    public long memberBytes() {
        return group.memberBytes();
    }
}
