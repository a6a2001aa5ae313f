package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.Stall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Derives stalls from the successive positions of one consumer. Not thread-safe.
final class StallTracker {
    /// Shorter stalls are the latency of a fetch and are not kept.
    private static final long STALL_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Map<Integer, Stall> open = new HashMap<>();
    private final List<Stall> ended = new ArrayList<>();

    /// @param position the offset after the last record that the consumer received
    /// @param acknowledgedEnd the offset after the last acknowledged or committed record
    void observe(int key, long position, long acknowledgedEnd, long nowNanos) {
        boolean behind = position < acknowledgedEnd;
        var stall = open.remove(key);
        if (stall != null) {
            stall = new Stall(key, stall.offset(), stall.fromNanos(), nowNanos);
            if (behind && position == stall.offset()) {
                open.put(key, stall);
                return;
            }
            if (stall.nanos() >= STALL_MIN_NANOS) {
                ended.add(stall);
            }
        }
        if (behind) {
            open.put(key, new Stall(key, position, nowNanos, nowNanos));
        }
    }

    /// Includes those that have not ended, up to their last observation.
    List<Stall> stalls() {
        var all = new ArrayList<>(ended);
        open.values().stream().filter(stall -> stall.nanos() >= STALL_MIN_NANOS).forEach(all::add);
        return all;
    }
}
