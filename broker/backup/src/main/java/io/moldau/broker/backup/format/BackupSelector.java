package io.moldau.broker.backup.format;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.proto.backup.Backup;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Selects one of the backups in a store.
///
/// @param clusterId null if the store has the backups of only one cluster, or `id` is unique
/// @param id null for the latest backup
/// @param topic a topic that the backup must have. If it is null, the latest backup is the latest
///   one that is scheduled or has all topics.
public record BackupSelector(
        @Nullable String clusterId, @Nullable String id, @Nullable String topic) {
    /// Never falls back to an earlier backup because a later one is damaged. Blocks.
    public StoredBackup read(ObjectStore store, KeyRing keys) throws IOException {
        for (var entry : candidates(store).reversed()) {
            var manifest = entry.require();
            if (mayMatch(manifest)) {
                var backup = StoredBackup.readWithGaps(store, manifest, keys);
                if (topic == null
                        || backup.topics().stream().anyMatch(each -> each.name().equals(topic))) {
                    return backup;
                }
            }
        }
        throw new BackupException(
                topic == null
                        ? "The store has only backups of selected topics. Name one with --backup."
                        : "%s the topic '%s'. 'moldau backup describe' lists the topics of a backup."
                                .formatted(
                                        id == null
                                                ? "No backup has"
                                                : "The backup " + id + " lacks",
                                        topic));
    }

    /// Returns false if the manifest shows that the backup lacks the wanted topics.
    public boolean mayMatch(Backup manifest) {
        var request = manifest.getRequest();
        boolean isSelection = request.getTopicsCount() > 0;
        return topic == null
                ? id != null || !isSelection || request.getScheduled()
                : !isSelection || request.getTopicsList().contains(topic);
    }

    /// Returns the entries that the cluster ID and the ID allow, oldest first; at least one.
    public List<BackupCatalog.Entry> candidates(ObjectStore store) throws IOException {
        var entries =
                BackupCatalog.list(store, clusterId).stream()
                        .filter(entry -> id == null || entry.id().equals(id))
                        .toList();
        if (entries.isEmpty()) {
            throw new BackupException(
                    "The store has no backup%s%s. Check the URL, which must be the remote.storage.url of the cluster that was backed up; 'moldau backup list --from URL' shows what it has."
                            .formatted(
                                    id == null ? "" : " " + id,
                                    clusterId == null ? "" : " of the cluster " + clusterId));
        }
        var clusters = entries.stream().map(BackupCatalog.Entry::clusterId).distinct().toList();
        if (clusters.size() > 1) {
            throw new BackupException(
                    "The store has backups of the clusters %s. Select one with --source-cluster; 'moldau backup list --from URL' shows their backups."
                            .formatted(String.join(", ", clusters)));
        }
        return entries;
    }
}
