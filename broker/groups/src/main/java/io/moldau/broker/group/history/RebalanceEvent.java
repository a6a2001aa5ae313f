package io.moldau.broker.group.history;

import java.util.List;

/// One rebalance of a group.
///
/// @param atMs wall-clock time
/// @param epoch the resulting group epoch or generation
/// @param pausedMs how long the members waited for each other; 0 for a consumer group
/// @param moved the partitions whose owner changed
/// @param reasons oldest first; limited to the first few
/// @param omittedReasons the number of further reasons
public record RebalanceEvent(
        long atMs,
        int epoch,
        int memberCount,
        long pausedMs,
        MovedPartitions moved,
        List<RebalanceReason> reasons,
        int omittedReasons) {
    public RebalanceEvent at(long wallMs) {
        return new RebalanceEvent(
                wallMs, epoch, memberCount, pausedMs, moved, reasons, omittedReasons);
    }
}
