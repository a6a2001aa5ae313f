package io.moldau.metadata;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/// One offset commit of an open transaction.
///
/// @param block the offsets that take effect if the transaction commits
/// @param sequence higher than that of every earlier pending commit of the group; 0 for a commit
///   from before [FeatureLevel#ORDERED_TRANSACTIONS]
/// @param partitions the partitions that are unstable until the transaction ends: those of `block`,
///   and those that a later commit has superseded
public record PendingCommit(OffsetBlock block, long sequence, Set<PartitionId> partitions) {

    public PendingCommit {
        partitions = PartitionId.copyOf(partitions);
    }

    public static PendingCommit of(OffsetBlock block, long sequence) {
        return new PendingCommit(block, sequence, block.partitions());
    }

    /// Returns the partitions whose offsets will not take effect.
    public Set<PartitionId> superseded() {
        var superseded = new HashSet<>(partitions);
        superseded.removeAll(block.partitions());
        return superseded;
    }

    /// Drops the offsets of `overwritten`. These partitions stay unstable, as in Kafka.
    public PendingCommit supersededIn(Set<PartitionId> overwritten) {
        return Collections.disjoint(overwritten, partitions)
                ? this
                : new PendingCommit(block.without(overwritten), sequence, partitions);
    }

    /// Drops the offsets of `removed`. These partitions are no longer unstable.
    public PendingCommit without(Set<PartitionId> removed) {
        if (Collections.disjoint(removed, partitions)) {
            return this;
        }
        var kept = new HashSet<>(partitions);
        kept.removeAll(removed);
        return new PendingCommit(block.without(removed), sequence, kept);
    }
}
