package io.moldau.broker.share;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Limits the dead-letter writes of one shard that are in flight. Each holds a batch on the heap,
/// and a slow topic would otherwise accumulate one for every share partition. Confined to the shard
/// thread.
final class DeadLetterWriteQueue {
    static final int IN_FLIGHT_MAX = 16;

    private final Consumer<Runnable> shard;
    private final Queue<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private int inFlight;

    /// @param shard submits a task to the shard thread
    DeadLetterWriteQueue(Consumer<Runnable> shard) {
        this.shard = shard;
    }

    /// Starts the writes in submission order.
    void submit(Supplier<CompletableFuture<?>> write) {
        waiting.add(write);
        startNext();
    }

    private void startNext() {
        if (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
            var write = waiting.remove().get();
            inFlight++;
            var _ = write.whenComplete((_, _) -> shard.accept(this::onCompleted));
        }
    }

    private void onCompleted() {
        inFlight--;
        startNext();
    }
}
