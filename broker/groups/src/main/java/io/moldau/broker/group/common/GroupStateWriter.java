package io.moldau.broker.group.common;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Saves and deletes groups, and retries commands whose outcome is unknown. Futures complete on the
/// coordinator shard's serial executor.
public record GroupStateWriter(
        CoordinatorRuntime<GroupEntry> runtime,
        CommandWriter<GroupEntry> commandWriter,
        RebalanceRecorder recorder) {
    /// Submits a command that contains the complete state of a group.
    ///
    /// @param retry saves the then current state if the outcome is unknown
    public CompletableFuture<Outcome> save(
            GroupEntry entry, MetadataCommand command, Runnable retry) {
        return commandWriter.save(
                entry,
                command,
                () -> {
                    if (entry.group().isDead()) {
                        retryDelete(entry);
                    } else {
                        retry.run();
                    }
                });
    }

    /// Deletes the group and its offsets, unless it has members.
    public CompletableFuture<Errors> delete(GroupEntry entry) {
        return remove(entry, false);
    }

    /// Like [#delete], but the offsets stay as expired ones.
    public CompletableFuture<Errors> expire(GroupEntry entry) {
        return remove(entry, true);
    }

    private CompletableFuture<Errors> remove(GroupEntry entry, boolean leavesOffsets) {
        var error = entry.group().delete();
        if (error != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(error);
        }
        entry.leavesOffsets = leavesOffsets;
        return submitDelete(entry)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var rejection, _)
                                ? rejection
                                : Errors.NONE);
    }

    private CompletableFuture<Outcome> submitDelete(GroupEntry entry) {
        MetadataCommand command =
                entry.leavesOffsets
                        ? new ExpireOffsets(entry.id(), List.of(), true, entry.coordinatorEpoch())
                        : new DeleteGroup(entry.id(), entry.coordinatorEpoch());
        return commandWriter
                .save(entry, command, () -> retryDelete(entry))
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Accepted) {
                        recorder.onDeleted(entry.id());
                    }
                    return outcome;
                });
    }

    private void retryDelete(GroupEntry entry) {
        CommandWriter.logFailure(entry, submitDelete(entry));
    }
}
