package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replica.LogRemoval;
import io.moldau.broker.storage.LogManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The removed partitions whose files still have their names. A new partition of the same name
/// waits for them, unless their directory is stalled and it can use another one. Thread-safe.
final class PendingDeletions {
    private record Deletion(Uuid topicId, CompletableFuture<Void> done) {}

    private final LogManager logManager;

    // Guarded by this.
    private final Map<TopicPartition, List<Deletion>> byName = new HashMap<>();

    PendingDeletions(LogManager logManager) {
        this.logManager = logManager;
    }

    void start(Partition partition, LogRemoval removal) {
        var deletion = new Deletion(partition.topicId(), new CompletableFuture<>());
        synchronized (this) {
            byName.computeIfAbsent(partition.name(), _ -> new ArrayList<>(1)).add(deletion);
        }
        partition
                .shard()
                .execute(() -> {
                    CompletableFuture<?> removed = CompletableFuture.completedFuture(null);
                    try {
                        removed = partition.delete(removal);
                    } finally {
                        var _ = removed.whenComplete((_, _) -> finish(partition.name(), deletion));
                    }
                });
    }

    private void finish(TopicPartition name, Deletion deletion) {
        synchronized (this) {
            var pending = byName.get(name);
            pending.remove(deletion);
            if (pending.stream().noneMatch(other -> other.topicId().equals(deletion.topicId()))) {
                logManager.onDeletionFinished(name, deletion.topicId());
            }
            byName.remove(name, List.of());
        }
        deletion.done().complete(null);
    }

    synchronized boolean has(TopicPartition name) {
        return byName.containsKey(name);
    }

    /// Selects the directory of a new partition on a node that has several. Returns null if none is
    /// online.
    synchronized @Nullable DataDir assignDirectory(TopicPartition name, Uuid topicId) {
        var ids = byName.getOrDefault(name, List.of()).stream().map(Deletion::topicId).toList();
        if (!ids.isEmpty() && !ids.contains(topicId)) {
            logManager.detach(name, ids);
        }
        var previous = ids.isEmpty() ? null : logManager.directoryOf(name);
        if (previous == null) {
            return logManager.assignDirectory(name, topicId);
        }
        logManager.prefer(name, previous); // The deletion ends the present assignment.
        return previous;
    }

    /// Returns the deletions that a new partition must wait for, or null if there are none.
    synchronized @Nullable CompletableFuture<?> awaitedBy(TopicPartition name, Uuid topicId) {
        var awaited =
                byName.getOrDefault(name, List.of()).stream()
                        .filter(each -> each.topicId().equals(topicId) || !isElsewhere(name, each))
                        .map(Deletion::done)
                        .toArray(CompletableFuture<?>[]::new);
        return awaited.length == 0 ? null : CompletableFuture.allOf(awaited);
    }

    private boolean isElsewhere(TopicPartition name, Deletion deletion) {
        var detached = logManager.detachedDirectoryOf(name, deletion.topicId());
        return detached != null && !detached.equals(logManager.directoryOf(name));
    }
}
