package io.moldau.broker.partition.append;

import io.moldau.broker.shard.Shard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/// The batches of one client that wait on one shard. Workers prepare the expensive ones in
/// parallel, and the shard appends all of them in turns, in the order in which they were sent.
///
/// Used by the shard's thread. A worker takes the lock only if the shard is closed.
final class AppendQueue {
    private static final long TURN_NANOS = 250_000;

    /// The expected time to estimate a batch and pass it to the workers.
    private static final long ESTIMATE_NANOS = 1_000;

    private final Shard shard;
    private final Object client;
    private final PreparationResources resources;
    private final Runnable onEmpty;

    /// The batches in order are `estimated` followed by `added`.
    private final Deque<PendingAppend> estimated = new ArrayDeque<>();

    private final Deque<PendingAppend> added = new ArrayDeque<>();
    private final Map<PendingAppend, PreparationQueue.Task> atWorkers = new HashMap<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean hasTurn;
    private boolean isAbandoned;

    /// @param onEmpty runs on the shard after the last append; the queue is not used afterwards
    AppendQueue(Shard shard, Object client, PreparationResources resources, Runnable onEmpty) {
        this.shard = shard;
        this.client = client;
        this.resources = resources;
        this.onEmpty = onEmpty;
    }

    /// Completes after the last append. Thread-safe.
    CompletableFuture<Void> finished() {
        return finished;
    }

    synchronized void addAll(List<PendingAppend> appends) {
        added.addAll(appends);
        proceed();
    }

    private void proceed() {
        while (!hasTurn && !isAbandoned && hasWorkForShard()) {
            try {
                shard.executeInTurn(this::takeTurn);
                hasTurn = true;
            } catch (RejectedExecutionException _) {
                step(); // The shard is running its last tasks.
            }
        }
        if (isAbandoned) {
            failRemaining();
        }
    }

    private boolean hasWorkForShard() {
        return !added.isEmpty()
                || (!estimated.isEmpty() && !atWorkers.containsKey(estimated.getFirst()));
    }

    private synchronized void takeTurn() {
        if (!isAbandoned) {
            step();
        }
        hasTurn = false;
        proceed();
    }

    private void step() {
        for (long nanos = 0; nanos < TURN_NANOS && !added.isEmpty(); nanos += ESTIMATE_NANOS) {
            var append = added.removeFirst();
            estimated.addLast(append);
            append.estimate();
            nanos += append.writeNanos() / 8; // The estimate reads the headers of all blocks.
            if (append.needsWorker()) {
                offload(append, false);
            }
        }
        for (long nanos = 0; !estimated.isEmpty(); ) {
            var first = estimated.getFirst();
            var task = atWorkers.get(first);
            if (task != null) {
                resources.workers().onAwaited(task);
                return;
            }
            if (nanos >= TURN_NANOS) {
                return;
            }
            first.estimate();
            nanos += first.shardNanos();
            if (first.tryAppend(resources)) {
                estimated.removeFirst();
            } else {
                offload(first, true);
            }
        }
        if (added.isEmpty()) {
            onEmpty.run();
            finished.complete(null);
        }
    }

    private void offload(PendingAppend append, boolean isFirst) {
        Runnable work =
                () -> {
                    append.prepare(resources);
                    append.afterWorker(() -> {
                        if (!shard.offer(() -> onPrepared(append))) {
                            onShardClosed(append);
                        }
                    });
                };
        var task =
                new PreparationQueue.Task(
                        client, shard.workers(), append.workerBytes(resources), work);
        atWorkers.put(append, task);
        resources.workers().add(task, isFirst);
    }

    private synchronized void onPrepared(PendingAppend append) {
        atWorkers.remove(append);
        proceed();
    }

    /// The batch cannot be appended, so no later one may be.
    private synchronized void onShardClosed(PendingAppend append) {
        isAbandoned = true;
        onPrepared(append);
    }

    /// A batch that a worker may still read fails when the worker is done, because the response
    /// releases the request's buffer.
    private void failRemaining() {
        while (!estimated.isEmpty() || !added.isEmpty()) {
            var from = estimated.isEmpty() ? added : estimated;
            var task = atWorkers.get(from.getFirst());
            if (task != null) {
                resources.workers().onAwaited(task);
                return;
            }
            var append = from.removeFirst();
            append.releaseResult(resources);
            append.abandon();
        }
    }
}
