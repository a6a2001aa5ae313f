package io.moldau.quorum;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.proto.metadata.Command;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A submitted command; `future` completes with its outcome. Without a command it is a read
/// barrier, which completes when this node has applied the log up to it.
///
/// @param deadlineNanos the [System#nanoTime()] at which it times out
record Submission(
        @Nullable MetadataCommand command,
        @Nullable Command encoded,
        CompletableFuture<Outcome> future,
        long deadlineNanos) {

    int bytes() {
        return encoded == null ? 0 : encoded.getSerializedSize();
    }

    void fail(RuntimeException reason) {
        future.completeExceptionally(reason);
    }
}
