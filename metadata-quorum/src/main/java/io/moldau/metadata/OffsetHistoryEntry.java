package io.moldau.metadata;

import java.util.Map;

/// The committed offsets of a group at one point in time.
///
/// @param timestampMs the time of the latest commit included in this entry
/// @param offsets the offsets of all partitions for which the group had committed one
public record OffsetHistoryEntry(long timestampMs, Map<PartitionId, Long> offsets) {}
