package io.moldau.broker.admin.model;

import org.jspecify.annotations.Nullable;

/// The deleted topics that can be restored.
public final class TrashModel {
    private TrashModel() {}

    /// @param expiresAtMs when the topic is purged, unless a disk runs out of space earlier
    public record DeletedTopic(
            String name, String id, int partitions, long deletedAtMs, long expiresAtMs) {}

    /// @param id required if the trash has several topics of that name
    public record DeletedTopicRequest(String topic, @Nullable String id) {}

    /// @param retentionMs `topic.trash.retention.ms`; 0 if the deletion is final
    public record TrashRetention(long retentionMs) {}
}
