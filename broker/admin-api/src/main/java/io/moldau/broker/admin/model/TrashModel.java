package io.moldau.broker.admin.model;

import io.moldau.metadata.TopicTrash;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The deleted topics that can be restored.
public final class TrashModel {
    private TrashModel() {}

    /// @param expiresAtMs when the topic is purged, unless a disk runs out of space earlier
    public record DeletedTopic(
            String name, String id, int partitions, long deletedAtMs, long expiresAtMs) {}

    /// @param id required if the trash has several topics of that name
    public record DeletedTopicRequest(String topic, @Nullable String id) {}

    /// What happens to the records that have exceeded `retention.ms` in the trash.
    public enum ExpiredRecords {
        /// The topic gets `retention.ms=-1`.
        KEEP,
        DELETE
    }

    /// @param id required if the trash has several topics of that name
    /// @param expired required if retention may delete restored records
    public record RestoreTopicRequest(
            String topic, @Nullable String id, @Nullable ExpiredRecords expired) {
        /// Returns the configs with which a CreateTopics request restores the topic.
        public Map<String, String> configs() {
            var selector = id == null ? "true" : id;
            return expired == null
                    ? Map.of(TopicTrash.UNDELETE_CONFIG, selector)
                    : Map.of(
                            TopicTrash.UNDELETE_CONFIG,
                            selector,
                            TopicTrash.EXPIRED_CONFIG,
                            expired.name().toLowerCase(Locale.ROOT));
        }
    }

    /// @param retentionMs `topic.trash.retention.ms`; 0 if the deletion is final
    public record TrashRetention(long retentionMs) {}
}
