package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.directory.LogTrash;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Tracks which data directory holds each replica of a topic in the trash, so that a restored
/// replica is opened there, and deletes the replicas of purged topics. Thread-safe.
public final class TrashedLogs {
    private final List<DataDir> directories;
    private final AssignedReplicas assigned;

    /// Includes the replicas that could not be moved, and those assumed to be on an offline disk.
    private final Map<AssignedReplicas.Id, DataDir> locations = new ConcurrentHashMap<>();

    private volatile int nodeId;
    private volatile @Nullable ClusterImage image;

    TrashedLogs(List<DataDir> directories, AssignedReplicas assigned) {
        this.directories = directories;
        this.assigned = assigned;
    }

    /// Finds the logs that earlier processes left in the trash.
    ///
    /// @param offline a directory that failed to open, in which all other logs are assumed to be
    /// @return the replicas of the topics in the trash that are assigned to this node
    Set<AssignedReplicas.Id> reconcile(
            int localNodeId, ClusterImage initial, @Nullable DataDir offline) {
        nodeId = localNodeId;
        image = initial;
        var staged = initial.backups().stagedReplicas(nodeId);
        for (var directory : directories) {
            var logs = directory.logs();
            for (var entry : logs == null ? Set.<LogTrash.Entry>of() : logs.trash().entries()) {
                var id = idOf(entry);
                if (isKept(id, initial, staged)) {
                    locations.merge(id, directory, (a, b) -> a.isOutdated() ? b : a);
                } else if (assigned.contains(id)
                        || isFromFailedRestore(entry, logs.trash(), initial)) {
                    remove(entry, logs.trash(), initial);
                } else {
                    logs.trash().markAsStray(entry, "the metadata has no record of its topic id");
                }
            }
        }
        var replicas = new HashSet<>(locations.keySet());
        for (var trashed : initial.trash().all()) {
            for (int i = 0; i < trashed.topic().partitions().size(); i++) {
                var id = new AssignedReplicas.Id(trashed.id(), i);
                if (isKept(id, initial, staged)) {
                    replicas.add(id);
                    if (offline != null) {
                        locations.putIfAbsent(id, offline);
                    }
                }
            }
        }
        return replicas;
    }

    /// Removes a log that is no longer assigned to this node. If its topic still exists, the
    /// replica was moved.
    private static void remove(LogTrash.Entry entry, LogTrash trash, ClusterImage current) {
        var topicId = entry.topicId();
        if (current.wasDeleted(topicId)
                || current.trash().contains(topicId)
                || current.topic(topicId) != null
                || isFromFailedRestore(entry, trash, current)) {
            trash.purge(entry);
        } else {
            trash.markAsStray(entry, LogRemovals.NO_DELETION);
        }
    }

    /// Such a log was never served, and has nothing but records of a backup.
    private static boolean isFromFailedRestore(
            LogTrash.Entry entry, LogTrash trash, ClusterImage current) {
        var result = current.backups().state().getRestored();
        return !result.getError().isEmpty() && trash.isStaged(entry, result.getId());
    }

    private static AssignedReplicas.Id idOf(LogTrash.Entry entry) {
        return new AssignedReplicas.Id(entry.topicId(), entry.partition());
    }

    /// Returns true if the replica is assigned to this node: in the trash, in a restore from a
    /// backup, or after either.
    private boolean isKept(
            AssignedReplicas.Id id, ClusterImage current, Map<Uuid, Set<Integer>> staged) {
        if (staged.getOrDefault(id.topicId(), Set.of()).contains(id.partition())) {
            return true;
        }
        var trashed = current.trash().get(id.topicId());
        TopicImage topic = trashed == null ? current.topic(id.topicId()) : trashed.topic();
        return topic != null
                && topic.hasPartition(id.partition())
                && topic.partitions().get(id.partition()).replicas().contains(nodeId);
    }

    void onMetadata(ClusterImage next) {
        image = next;
    }

    void onTrashed(AssignedReplicas.Id id, DataDir directory) {
        locations.put(id, directory);
    }

    /// Records the directory to which a replica is downloaded from a backup. Must be called before
    /// its log enters the trash.
    public void onStaging(Uuid topicId, int partition, DataDir directory) {
        var id = new AssignedReplicas.Id(topicId, partition);
        locations.put(id, directory);
        assigned.add(id);
    }

    /// Returns the directory in which a restored replica must be opened, or null for any.
    @Nullable DataDir locationOf(AssignedReplicas.Id id) {
        return locations.get(id);
    }

    /// Returns the IDs of the topics that have a log in the trash of `directory`.
    public Set<Uuid> topicsIn(DataDir directory) {
        var logs = directory.logs();
        return logs == null
                ? Set.of()
                : logs.trash().entries().stream()
                        .map(LogTrash.Entry::topicId)
                        .collect(Collectors.toSet());
    }

    /// Deletes the logs of purged topics in `directory`. May block on the disk.
    void deletePurged(DataDir directory) {
        var logs = directory.logs();
        if (logs == null || logs.trash().entries().isEmpty()) {
            return;
        }
        // A log enters the trash after its image was set, so the image must be read last.
        var entries = List.copyOf(logs.trash().entries());
        var current = image;
        if (current == null) {
            return;
        }
        var staged = current.backups().stagedReplicas(nodeId);
        for (var entry : entries) {
            var id = idOf(entry);
            if (!isKept(id, current, staged)) {
                remove(entry, logs.trash(), current);
                locations.remove(id);
                assigned.remove(id);
            }
        }
    }

    /// Forgets a replica whose files were deleted.
    void onDeleted(AssignedReplicas.Id id) {
        locations.remove(id);
    }
}
