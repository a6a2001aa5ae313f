package io.moldau.metadata;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Committed offsets, beside the image: written by the apply thread, read by any thread without a
/// lock.
///
/// A commit is visible here when the future of its submission completes. Reads of several
/// partitions are not one snapshot: a commit applied meanwhile may show in some of them.
public interface CommittedOffsets {
    /// @return `null` when the group committed nothing for that partition
    @Nullable OffsetAndMetadata get(String group, String topic, int partition);

    /// All that a group committed; a copy.
    Map<TopicPartition, OffsetAndMetadata> all(String group);

    /// Where a group was before, oldest first; the last times only.
    default List<PastOffsets> past(String group) {
        return List.of();
    }

    /// Groups that have at least one committed offset; a copy.
    Set<String> groups();

    /// Returns true if the group has at least one committed offset.
    default boolean contains(String group) {
        return !all(group).isEmpty();
    }

    /// Returns the number of committed offsets of all groups. Visits every topic of every group.
    default long count() {
        return groups().stream().mapToLong(group -> all(group).size()).sum();
    }
}
