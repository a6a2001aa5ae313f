package io.moldau.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets, which are stored outside the image. The apply thread writes them, and any
/// thread may read them.
///
/// A commit is visible when the future of its submission completes. Reads of several partitions are
/// not atomic: a concurrent commit may be visible in only some of them.
public interface CommittedOffsets {
    /// @return `null` if the group has no committed offset for the partition
    @Nullable OffsetAndMetadata get(String group, String topic, int partition);

    /// Returns a copy of all committed offsets of a group.
    Map<TopicPartition, OffsetAndMetadata> all(String group);

    /// Receives a committed offset. Must not block.
    interface OffsetVisitor {
        void visit(String topic, int partition, long offset);

        /// Returns false if the topic's offsets may be skipped.
        default boolean needs(String topic) {
            return true;
        }
    }

    /// Visits the committed offsets of a group without copying them, one topic after the other.
    default void forEach(String group, OffsetVisitor visitor) {
        all(group).entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(TopicPartition::topic)))
                .forEach(entry ->
                        visitor.visit(
                                entry.getKey().topic(),
                                entry.getKey().partition(),
                                entry.getValue().offset()));
    }

    /// Returns a hash of all fields of a group's offsets. It lets a reader detect changes at no
    /// cost to commits.
    default long checksum(String group) {
        return all(group).hashCode();
    }

    /// Returns the retained offset history of a group, oldest entry first.
    default List<OffsetHistoryEntry> offsetHistory(String group) {
        return List.of();
    }

    /// Returns a copy of the IDs of the groups that have at least one committed offset.
    Set<String> groups();

    /// Returns true if the group has at least one committed offset.
    default boolean contains(String group) {
        return !all(group).isEmpty();
    }

    /// Returns the offsets that have expired, but from which their groups can still continue. The
    /// other methods omit them, so they are in no list, metric or count.
    default CommittedOffsets expired() {
        return OffsetIndex.EMPTY;
    }

    /// Returns a view of every offset from which a group can continue.
    default CommittedOffsets withExpired() {
        return new CurrentAndExpiredOffsets(this);
    }

    /// Returns the offsets of a topic in the trash, by group and partition.
    default Map<String, Map<Integer, Long>> inTrash(Uuid topicId) {
        return Map.of();
    }

    /// Estimates the heap of the offsets, their history and those in the trash, in constant time.
    default long heapBytes() {
        return 0;
    }

    /// Returns the number of committed offsets of all groups. Visits every topic of every group.
    default long count() {
        return groups().stream().mapToLong(group -> all(group).size()).sum();
    }
}
