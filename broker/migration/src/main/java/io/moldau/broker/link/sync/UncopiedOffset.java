package io.moldau.broker.link.sync;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// A position of a group that the next synchronization would change in this cluster.
///
/// @param here negative if the group has none
/// @param target the source's position, limited to the copied records
@NullMarked
record UncopiedOffset(Key key, long here, long target) {

    record Key(String group, TopicPartition partition) {}

    UncopiedOffset(String group, TopicPartition partition, long here, long target) {
        this(new Key(group, partition), here, target);
    }

    /// Returns true if the position is one that the source has had since an earlier reading.
    boolean hasReached(UncopiedOffset earlier) {
        return Math.min(earlier.target, target) <= here && here <= target;
    }
}
