package io.moldau.broker.partition.append;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.env.Tasks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Decides when the batches of Produce requests are appended. A batch is appended at once if that
/// is cheap and no earlier batch of its client waits on the same shard. Otherwise it joins the
/// client's [AppendQueue].
public final class AppendScheduler {
    /// A request that costs at most this much on a shard does not wait for a turn.
    private static final long SMALL_REQUEST_NANOS = 20_000;

    private static final long STOP_WAIT_MS = 5_000;

    /// The queues that are not empty, by shard index and client. Each map is confined to its shard.
    private final List<Map<Object, AppendQueue>> queuesByShard;

    private final Set<AppendQueue> unfinishedQueues = ConcurrentHashMap.newKeySet();
    private final Clock clock;
    private volatile PreparationResources resources;

    public AppendScheduler(int shards, Clock clock) {
        this.queuesByShard =
                Stream.<Map<Object, AppendQueue>>generate(HashMap::new).limit(shards).toList();
        this.clock = clock;
        this.resources = PreparationResources.of(MemoryAccount.unlimited(), 2, clock);
    }

    /// Sets the memory for decompression and the number of workers. Must be called before the first
    /// append.
    public void setResources(MemoryAccount memory, int workers) {
        resources = PreparationResources.of(memory, workers, clock);
    }

    /// Returns true if batches wait for a worker or for its memory. Thread-safe.
    public boolean hasBacklog() {
        return resources.workers().hasWaiters();
    }

    /// Appends the batches in order, after the client's earlier ones. Must run on `shard`.
    public void submit(Shard shard, Object client, List<PendingAppend> appends) {
        var queues = queuesByShard.get(shard.index());
        var queue = queues.isEmpty() ? null : queues.get(client);
        int appended = queue == null ? appendNow(shard, appends) : 0;
        if (appended == appends.size()) {
            return;
        }
        if (queue == null) {
            queue =
                    new AppendQueue(
                            shard,
                            client,
                            resources,
                            () -> unfinishedQueues.remove(queues.remove(client)));
            unfinishedQueues.add(queue);
            queues.put(client, queue);
        }
        queue.addAll(appends.subList(appended, appends.size()));
    }

    /// Returns the number of batches that were appended.
    private int appendNow(Shard shard, List<PendingAppend> appends) {
        long nanos = 0;
        for (int i = 0; i < appends.size(); i++) {
            var append = appends.get(i);
            append.estimate();
            nanos += append.shardNanos();
            boolean mayRun = nanos <= SMALL_REQUEST_NANOS || shard.spend(0);
            if (!mayRun || !append.tryAppend(resources)) {
                return i;
            }
        }
        return appends.size();
    }

    /// Waits until the batches that are queued now have been appended. A stopping node calls this
    /// before it closes the shards, because a client with `acks=0` does not send them again.
    public void awaitQueued() {
        var finished = unfinishedQueues.stream().map(AppendQueue::finished);
        var all = CompletableFuture.allOf(finished.toArray(CompletableFuture<?>[]::new));
        var _ = Tasks.awaitCompletion(all, STOP_WAIT_MS);
    }
}
