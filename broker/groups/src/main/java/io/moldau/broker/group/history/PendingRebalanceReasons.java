package io.moldau.broker.group.history;

import java.util.ArrayList;
import java.util.List;

/// Collects the reasons for the next rebalance of a group whose assignment the coordinator
/// computes.
public final class PendingRebalanceReasons {
    /// The number of reasons that are recorded for one rebalance. Further reasons are only counted.
    private static final int REASONS_MAX = 8;

    private final List<RebalanceReason> reasons = new ArrayList<>();
    private final List<RebalanceEvent> events = new ArrayList<>();
    private int omittedReasons;

    public void add(RebalanceReason reason) {
        if (reasons.size() < REASONS_MAX) {
            reasons.add(reason);
        } else {
            omittedReasons++;
        }
    }

    /// Records a rebalance with the collected reasons. Its pause is 0, because such a group has no
    /// synchronization barrier.
    public void completeRebalance(long nowMs, int epoch, int memberCount, MovedPartitions moved) {
        events.add(
                new RebalanceEvent(
                        nowMs, epoch, memberCount, 0, moved, List.copyOf(reasons), omittedReasons));
        reasons.clear();
        omittedReasons = 0;
    }

    public List<RebalanceEvent> takeEvents() {
        var taken = List.copyOf(events);
        events.clear();
        return taken;
    }
}
