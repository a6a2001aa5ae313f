package io.moldau.quorum.submit;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.proto.metadata.Command;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A submitted command; `future` completes with its outcome. Without a command it is a read
/// barrier, which completes when this node has applied the log up to it.
///
/// @param deadlineNanos the [System#nanoTime()] at which it times out
/// @param isUrgent whether it overtakes the waiting submissions that are not urgent
public record Submission(
        @Nullable MetadataCommand command,
        @Nullable Command encoded,
        CompletableFuture<Outcome> future,
        long deadlineNanos,
        boolean isUrgent) {

    public Submission(
            @Nullable MetadataCommand command,
            @Nullable Command encoded,
            CompletableFuture<Outcome> future,
            long deadlineNanos) {
        this(command, encoded, future, deadlineNanos, isUrgent(command));
    }

    /// Returns true if the command moves leaderships, or must stay in order with one that does.
    public static boolean isUrgent(@Nullable MetadataCommand command) {
        return command instanceof FenceNode
                || command instanceof ElectLeaders
                || command instanceof MetadataCommand.ComparisonCommand
                || command instanceof BeginControlledShutdown
                || command instanceof SetImpairments
                || command instanceof RegisterNode
                || command instanceof UnfenceNode
                || command instanceof UnregisterNode;
    }

    int bytes() {
        return encoded == null ? 0 : encoded.getSerializedSize();
    }

    void fail(RuntimeException reason) {
        future.completeExceptionally(reason);
    }
}
