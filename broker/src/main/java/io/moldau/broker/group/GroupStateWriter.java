package io.moldau.broker.group;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Saves and deletes groups, and retries commands whose outcome is unknown. Futures complete on the
/// coordinator shard's serial executor.
final class GroupStateWriter {
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final CommandWriter<GroupEntry> commandWriter;

    GroupStateWriter(
            CoordinatorRuntime<GroupEntry> runtime, CommandWriter<GroupEntry> commandWriter) {
        this.runtime = runtime;
        this.commandWriter = commandWriter;
    }

    /// Saves the complete state of a classic group.
    CompletableFuture<Outcome> save(GroupEntry entry, GroupImage group) {
        var command = new SaveGroup(group, entry.coordinatorEpoch());
        return commandWriter.save(entry, command, () -> retrySave(entry));
    }

    CompletableFuture<Outcome> delete(GroupEntry entry) {
        var command = new DeleteGroup(entry.id(), entry.coordinatorEpoch());
        return commandWriter.save(entry, command, () -> retrySave(entry));
    }

    /// A group in a rebalance needs no retry, because it is saved when the rebalance completes.
    private void retrySave(GroupEntry entry) {
        if (entry.group.isDead()) {
            CommandWriter.logFailure(entry, delete(entry));
        } else if (entry.group instanceof ClassicGroup group
                && (group.isEmpty() || group.isStable())) {
            CommandWriter.logFailure(entry, save(entry, group.image()));
        }
    }

    /// Saves the changed members of a consumer group, with one save in flight at a time. The next
    /// save contains the changes made meanwhile and those whose outcome is unknown. A group that
    /// was deleted or replaced is not saved, because that would overwrite its successor.
    void saveMembers(GroupEntry entry, ConsumerGroupAdapter adapter) {
        if (adapter.isDead() || !runtime.isLoaded(entry)) {
            adapter.deferredResponses().failWithUnknownOutcome();
        } else if (adapter.group.mayBeginSave()) {
            var change = adapter.group.beginSave(entry.coordinatorEpoch());
            CommandWriter.logFailure(
                    entry,
                    commandWriter
                            .submit(entry, change)
                            .thenAccept(outcome -> onMembersSaved(entry, adapter, outcome)));
        }
    }

    private void onMembersSaved(GroupEntry entry, ConsumerGroupAdapter adapter, Outcome outcome) {
        adapter.group.onSaveCompleted(outcome instanceof Outcome.Accepted);
        switch (outcome) {
            case Outcome.Accepted _ -> {
                adapter.deferredResponses().completeSaved(adapter.group::isSaved);
                saveMembers(entry, adapter);
            }
            case Outcome.Rejected(var error, _) when error == Errors.COORDINATOR_NOT_AVAILABLE -> {
                adapter.deferredResponses().failWithUnknownOutcome();
                if (runtime.isLoaded(entry)) {
                    commandWriter.afterBackoff(() -> saveMembers(entry, adapter));
                }
            }
            case Outcome.Rejected _ ->
                    adapter.deferredResponses().fail(GroupEntry.notCoordinator(entry.id()));
        }
        runtime.unloadOrSchedule(entry);
    }
}
