package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The records that replicas have truncated after an election, although they may have been
/// acknowledged.
@NullMarked
public final class StrayModel {
    private StrayModel() {}

    /// @param name the stray directory on the node
    /// @param endOffset exclusive
    public record TopicStray(
            int node,
            String name,
            int partition,
            @Exact long firstOffset,
            @Exact long endOffset,
            long createdMs,
            long expiresAtMs) {}

    /// @param offset the first offset to return; by default that of the stray
    public record StrayRecordsRequest(
            String topic, int node, String name, @Exact @Nullable Long offset) {}

    /// @param lines in the format of `moldau consume --format json`, without line breaks
    /// @param nextOffset continues the read; null after the last record
    /// @param corrupt whether records were skipped after a corrupt batch
    public record StrayRecordPage(
            List<String> lines, @Exact @Nullable Long nextOffset, boolean corrupt) {}
}
