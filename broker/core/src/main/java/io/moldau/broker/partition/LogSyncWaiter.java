package io.moldau.broker.partition;

import io.moldau.log.PartitionLog;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Waits until a log that no longer acknowledges from the page cache has synced the records that it
/// had. Confined to the partition's shard thread.
@NullMarked
final class LogSyncWaiter {
    private static final long POLL_MS = 50;

    private final Partition partition;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private long endOffset = Long.MAX_VALUE;

    private LogSyncWaiter(Partition partition) {
        this.partition = partition;
    }

    /// The result is false if the log is not open, or still caches. May be called from any thread.
    static CompletableFuture<Boolean> await(Partition partition) {
        var waiter = new LogSyncWaiter(partition);
        partition.shard().offer(waiter::pollWhenIdle);
        return waiter.result;
    }

    private void pollWhenIdle() {
        var handle = partition.replica().logHandle();
        handle.whenIdle(() -> {
            if (handle.isOpen() && !handle.log().config().acknowledgesFromPageCache()) {
                poll(handle.log());
            } else {
                result.complete(false);
            }
        });
    }

    private void poll(PartitionLog log) {
        endOffset = Math.min(endOffset, log.logEndOffset());
        if (log.durableEndOffset() >= endOffset) {
            result.complete(true);
        } else {
            partition.replica().logHandle().startFlush();
            var _ = partition.shard().schedule(POLL_MS, this::pollWhenIdle);
        }
    }
}
