package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.MoveReason;

/// The limits beyond which the balancer acts.
///
/// @param tolerancePercent `balancer.tolerance.percent`: the accepted deviation from the mean
/// @param toleranceBytes `balancer.tolerance.bytes`: a deviation that is always accepted
/// @param diskLimitPercent `balancer.disk.limit.percent`: the disk usage above which replicas leave
public record Thresholds(int tolerancePercent, long toleranceBytes, int diskLimitPercent) {
    /// Keeps a disk that was relieved or has received replicas from reaching the limit at once.
    private static final int DISK_MARGIN_PERCENT = 5;

    /// Lets a partition grow a little during its copy, which is cancelled at the limit.
    private static final int URGENT_MARGIN_PERCENT = 1;

    /// Returns the disk usage to which a node is relieved.
    public int diskTargetPercent() {
        return diskLimitPercent - DISK_MARGIN_PERCENT;
    }

    /// Returns the disk usage up to which a move for `reason` starts.
    public int receivePercent(MoveReason reason) {
        return reason.isUrgent() ? diskLimitPercent - URGENT_MARGIN_PERCENT : diskTargetPercent();
    }
}
