package io.moldau.chaos.check;

import io.moldau.chaos.history.MicroOp.PolledRecord;
import java.util.List;
import java.util.Map;

/// What clients find in a cluster that was restored from a backup, before they write to it.
///
/// @param partitions by key
/// @param committedOffsets by group and key
public record RestoredState(
        Map<Long, Partition> partitions, Map<String, Map<Long, Long>> committedOffsets) {
    /// @param records what a `read_committed` consumer receives
    /// @param stableOffset the last stable offset
    public record Partition(List<PolledRecord> records, long stableOffset, long endOffset) {}
}
