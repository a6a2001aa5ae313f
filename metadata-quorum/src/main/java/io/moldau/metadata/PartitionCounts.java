package io.moldau.metadata;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The numbers of partitions of all topics of an image.
///
/// @param withoutPreferredLeader includes those without a leader
@NullMarked
public record PartitionCounts(
        int total, int leaderless, int underReplicated, int withoutPreferredLeader) {
    static final PartitionCounts NONE = new PartitionCounts(0, 0, 0, 0);

    /// Returns the counts after a topic was created, changed or deleted.
    @SuppressWarnings("ReferenceEquality") // Unchanged structures are shared, not copied.
    PartitionCounts after(@Nullable TopicImage before, @Nullable TopicImage after) {
        var removed = before == null ? List.<PartitionImage>of() : before.partitions();
        var added = after == null ? List.<PartitionImage>of() : after.partitions();
        var counts = this;
        for (int i = 0; i < Math.max(removed.size(), added.size()); i++) {
            var old = i < removed.size() ? removed.get(i) : null;
            var updated = i < added.size() ? added.get(i) : null;
            if (old != updated) {
                counts = counts.plus(old, -1).plus(updated, 1);
            }
        }
        return counts;
    }

    private PartitionCounts plus(@Nullable PartitionImage partition, int sign) {
        if (partition == null) {
            return this;
        }
        return new PartitionCounts(
                total + sign,
                leaderless + (partition.leader() == PartitionImage.NO_LEADER ? sign : 0),
                underReplicated + (partition.isUnderReplicated() ? sign : 0),
                withoutPreferredLeader
                        + (partition.replicas().indexOf(partition.leader()) == 0 ? 0 : sign));
    }
}
