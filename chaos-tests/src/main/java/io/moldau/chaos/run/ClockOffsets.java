package io.moldau.chaos.run;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Stream;

/// The periods in which nodes ran with a skewed clock. Times are milliseconds since the epoch.
/// Thread-safe.
public final class ClockOffsets {
    private record Period(long fromMs, long toMs, long offsetMs) {}

    private final long clusterStartMs;
    private final List<Period> ended = new ArrayList<>();
    private final Map<Integer, Period> current = new HashMap<>();

    ClockOffsets(long clusterStartMs) {
        this.clusterStartMs = clusterStartMs;
    }

    /// The node's previous process must have exited.
    synchronized void onStart(int nodeId, long offsetMs, long nowMs) {
        var previous = current.put(nodeId, new Period(nowMs, Long.MAX_VALUE, offsetMs));
        if (previous != null && previous.offsetMs() != 0) {
            ended.add(new Period(previous.fromMs(), nowMs, previous.offsetMs()));
        }
    }

    /// Returns the real times at which some node's clock may have shown `nodeMs`; at least one.
    public synchronized LongSummaryStatistics realTimes(long nodeMs, long nowMs) {
        var times = new LongSummaryStatistics();
        for (var period : Stream.concat(ended.stream(), current.values().stream()).toList()) {
            long realMs = nodeMs - period.offsetMs();
            if (realMs >= period.fromMs() && realMs <= Math.min(period.toMs(), nowMs)) {
                times.accept(realMs);
            }
        }
        if (times.getCount() == 0 || (nodeMs >= clusterStartMs && nodeMs <= nowMs)) {
            times.accept(nodeMs);
        }
        return times;
    }
}
