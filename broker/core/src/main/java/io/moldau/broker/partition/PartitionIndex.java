package io.moldau.broker.partition;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The partitions of this node that a periodic task must visit, so that the others cost it nothing.
/// Each partition has a [PartitionIndexEntry] that maintains it. Thread-safe.
@NullMarked
public final class PartitionIndex {
    // Keyed by name, so that a simulation replays with the same order.
    private final Map<TopicPartition, Partition> compacted = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Partition> withUncheckedTransactions =
            new ConcurrentHashMap<>();
    private final Map<TopicPartition, Partition> everCorrupt = new ConcurrentHashMap<>();

    /// Shared by all partitions of the node.
    final Partition.IndexWriter writer = this::set;

    private void set(PartitionIndexEntry.Subset subset, Partition partition, boolean isMember) {
        var members =
                switch (subset) {
                    case COMPACTED -> compacted;
                    case WITH_UNCHECKED_TRANSACTIONS -> withUncheckedTransactions;
                    case EVER_CORRUPT -> everCorrupt;
                };
        if (isMember) {
            members.put(partition.name(), partition);
        } else {
            members.remove(partition.name(), partition);
        }
    }

    /// Returns a live view of the partitions of compacted topics. It may omit those whose logs are
    /// not open.
    public Collection<Partition> compacted() {
        return compacted.values();
    }

    /// Returns a live view of the leaders whose logs may have an open transaction; see
    /// [Partition#endOrphanedTransactions()].
    public Collection<Partition> withUncheckedTransactions() {
        return withUncheckedTransactions.values();
    }

    /// Returns the partitions that [are corrupt][Partition#isCorrupt()].
    public Stream<Partition> corrupt() {
        return everCorrupt.values().stream().filter(Partition::isCorrupt);
    }
}
