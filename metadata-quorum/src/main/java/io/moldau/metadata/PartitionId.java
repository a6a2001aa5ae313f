package io.moldau.metadata;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Identifies a partition by topic ID, so the partitions of a recreated topic have different IDs.
public record PartitionId(Uuid topicId, int partition) {
    /// Returns an unmodifiable copy.
    ///
    /// [Set#copyOf] takes about 100 ms for thousands of partitions: it uses linear probing, and the
    /// consecutive hash codes of a topic's partitions form long clusters.
    public static Set<PartitionId> copyOf(Collection<PartitionId> partitions) {
        return Collections.unmodifiableSet(new HashSet<>(partitions));
    }
}
