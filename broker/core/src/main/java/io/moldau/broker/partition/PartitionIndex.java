package io.moldau.broker.partition;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The partitions of this node that a periodic task must visit, so that the others cost it nothing.
/// Each [Partition] maintains its own entries. Thread-safe.
@NullMarked
public final class PartitionIndex {
    final Subset compacted = new Subset();
    final Subset withUncheckedTransactions = new Subset();
    final Subset everCorrupt = new Subset();

    /// Keyed by name, so that a simulation replays with the same order.
    static final class Subset {
        private final Map<TopicPartition, Partition> byName = new ConcurrentHashMap<>();

        void set(Partition partition, boolean isMember) {
            if (isMember) {
                byName.put(partition.name(), partition);
            } else {
                byName.remove(partition.name(), partition);
            }
        }
    }

    /// Returns a live view of the partitions of compacted topics. It may omit those whose logs are
    /// not open.
    public Collection<Partition> compacted() {
        return compacted.byName.values();
    }

    /// Returns a live view of the leaders whose logs may have an open transaction; see
    /// [Partition#endOrphanedTransactions()].
    public Collection<Partition> withUncheckedTransactions() {
        return withUncheckedTransactions.byName.values();
    }

    /// Returns the partitions that [are corrupt][Partition#isCorrupt()].
    public Stream<Partition> corrupt() {
        return everCorrupt.byName.values().stream().filter(Partition::isCorrupt);
    }

    void remove(Partition partition) {
        compacted.set(partition, false);
        withUncheckedTransactions.set(partition, false);
        everCorrupt.set(partition, false);
    }
}
