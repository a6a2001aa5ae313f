package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The records that replicas have truncated after an election, although they may have been
/// acknowledged, and those that a cluster of a standby pair has saved.
@NullMarked
public final class StrayModel {
    private StrayModel() {}

    /// @param name the stray directory on the node
    /// @param endOffset exclusive
    /// @param expiresAtMs -1 for saved records
    /// @param saved null unless a failback or a forced promotion has saved the records
    public record TopicStray(
            int node,
            String name,
            int partition,
            @Exact long firstOffset,
            @Exact long endOffset,
            long createdMs,
            long expiresAtMs,
            @Nullable SavedCopy saved) {}

    /// The copies of a partition with the same `topicId` and `rewindId` come from its replicas.
    ///
    /// @param leaderEpoch that of the last record, or -1
    public record SavedCopy(String topicId, long rewindId, long leaderEpoch, long records) {}

    /// @param copies the number of directories that were deleted
    public record DiscardedRecords(int copies) {}

    /// @param offset the first offset to return; by default that of the stray
    public record StrayRecordsRequest(
            String topic, int node, String name, @Exact @Nullable Long offset) {}

    /// @param lines in the format of `moldau consume --format json`, without line breaks
    /// @param nextOffset continues the read; null after the last record
    /// @param corrupt whether records were skipped after a corrupt batch
    public record StrayRecordPage(
            List<String> lines, @Exact @Nullable Long nextOffset, boolean corrupt) {}
}
