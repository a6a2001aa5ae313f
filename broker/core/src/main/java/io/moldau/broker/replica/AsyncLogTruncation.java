package io.moldau.broker.replica;

import io.moldau.env.Tasks;
import java.util.concurrent.CompletableFuture;

/// Truncates and syncs a replica's log on a thread of its directory, while the log is detached.
final class AsyncLogTruncation {
    static final long NO_COPY = -1;

    private AsyncLogTruncation() {}

    /// Must be called on the partition's shard thread.
    ///
    /// @param isFull whether to remove all records, and continue at `offset`
    /// @param firstKept the offset from which a copy of the records is kept, or [#NO_COPY]
    /// @param onTruncated runs before any other use of the log, unless the truncation fails
    static void start(
            ReplicaLogHandle handle,
            long offset,
            boolean isFull,
            long firstKept,
            Runnable onTruncated) {
        var context = handle.context();
        var log = handle.detach(handle.directory());
        Runnable truncation =
                () -> {
                    if (firstKept != NO_COPY) {
                        handle.logProvider()
                                .keepTruncated(context.name(), log, firstKept, firstKept >= offset);
                    }
                    if (isFull) {
                        log.truncateFullyAndStartAt(offset);
                    } else {
                        log.truncateTo(offset);
                    }
                };
        Runnable onSuccess =
                () -> {
                    handle.onTruncated(offset, isFull);
                    onTruncated.run();
                };
        var _ =
                CompletableFuture.runAsync(
                                truncation,
                                handle.logProvider().truncator(context.name(), context.topicId()))
                        .whenComplete((_, error) -> {
                            Runnable first =
                                    error == null
                                            ? () -> handle.runGuarded(onSuccess)
                                            : () ->
                                                    handle.fail(
                                                            Tasks.asException(error.getCause()));
                            context.shard().offer(() -> handle.reattach(first));
                        });
    }
}
