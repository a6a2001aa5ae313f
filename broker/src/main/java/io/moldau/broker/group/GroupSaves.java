package io.moldau.broker.group;

import io.moldau.broker.coordinator.Commands;
import io.moldau.broker.coordinator.Slots;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// What is saved of a group, and what is sent again where a save was given up. Outcomes come in a
/// task of the table.
final class GroupSaves {
    private final Slots<GroupSlot> slots;
    private final Commands<GroupSlot> commands;

    GroupSaves(Slots<GroupSlot> slots, Commands<GroupSlot> commands) {
        this.slots = slots;
        this.commands = commands;
    }

    /// Saves a classic group whole.
    CompletableFuture<Outcome> save(GroupSlot slot, GroupImage group) {
        var command = new SaveGroup(group, slot.coordinatorEpoch());
        return commands.save(slot, command, () -> saveAgain(slot));
    }

    CompletableFuture<Outcome> delete(GroupSlot slot) {
        var command = new DeleteGroup(slot.id(), slot.coordinatorEpoch());
        return commands.save(slot, command, () -> saveAgain(slot));
    }

    /// While a generation is formed nothing is to be done: once it is, it is saved.
    private void saveAgain(GroupSlot slot) {
        if (slot.group.isDead()) {
            Commands.watch(slot, delete(slot));
        } else if (slot.group instanceof ClassicGroup group
                && (group.isEmpty() || group.isStable())) {
            Commands.watch(slot, save(slot, group.image()));
        }
    }

    /// Saves what has changed among the members of a group that saves them one by one. What changes
    /// meanwhile goes into the next save, and so does what nobody knows the fate of. A group that
    /// was deleted, or has given way to one of the other kind, would take that one's place.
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
