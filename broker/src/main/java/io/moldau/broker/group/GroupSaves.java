package io.moldau.broker.group;

import io.moldau.broker.coordinator.Commands;
import io.moldau.broker.coordinator.Slots;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Saves and deletes groups, and retries commands whose outcome is unknown. Futures complete on the
/// coordinator shard's serial executor.
final class GroupSaves {
    private final Slots<GroupSlot> slots;
    private final Commands<GroupSlot> commands;

    GroupSaves(Slots<GroupSlot> slots, Commands<GroupSlot> commands) {
        this.slots = slots;
        this.commands = commands;
    }

    /// Saves the complete state of a classic group.
    CompletableFuture<Outcome> save(GroupSlot slot, GroupImage group) {
        var command = new SaveGroup(group, slot.coordinatorEpoch());
        return commands.save(slot, command, () -> saveAgain(slot));
    }

    CompletableFuture<Outcome> delete(GroupSlot slot) {
        var command = new DeleteGroup(slot.id(), slot.coordinatorEpoch());
        return commands.save(slot, command, () -> saveAgain(slot));
    }

    /// A group in a rebalance needs no retry, because it is saved when the rebalance completes.
    private void saveAgain(GroupSlot slot) {
        if (slot.group.isDead()) {
            Commands.watch(slot, delete(slot));
        } else if (slot.group instanceof ClassicGroup group
                && (group.isEmpty() || group.isStable())) {
            Commands.watch(slot, save(slot, group.image()));
        }
    }

    /// Saves the changed members of a consumer group, with one save in flight at a time. The next
    /// save contains the changes made meanwhile and those whose outcome is unknown. A group that
    /// was deleted or replaced is not saved, because that would overwrite its successor.
    void saveMembers(GroupSlot slot, ConsumerHost host) {
        if (host.isDead() || !slots.holds(slot)) {
            host.untold().failUnknown();
        } else if (host.group.mayBeginSave()) {
            var change = host.group.beginSave(slot.coordinatorEpoch());
            Commands.watch(
                    slot,
                    commands.submit(slot, change)
                            .thenAccept(outcome -> membersSaved(slot, host, outcome)));
        }
    }

    private void membersSaved(GroupSlot slot, ConsumerHost host, Outcome outcome) {
        host.group.decided(outcome instanceof Outcome.Accepted);
        switch (outcome) {
            case Outcome.Accepted _ -> {
                host.untold().tell(host.group::isSaved);
                saveMembers(slot, host);
            }
            case Outcome.Refused(var error, _) when error == Errors.COORDINATOR_NOT_AVAILABLE -> {
                host.untold().failUnknown();
                if (slots.holds(slot)) {
                    commands.afterAPause(() -> saveMembers(slot, host));
                }
            }
            case Outcome.Refused _ -> host.untold().fail(GroupSlot.elsewhere(slot.id()));
        }
        slots.settle(slot);
    }
}
