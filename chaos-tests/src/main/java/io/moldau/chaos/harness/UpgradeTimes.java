package io.moldau.chaos.harness;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Records until when each node of a run had an earlier version. Not thread-safe.
@NullMarked
final class UpgradeTimes {
    private final Map<Integer, Long> earlierUntilNanos = new HashMap<>();

    /// Records that these nodes start with an earlier version.
    void startEarlier(Collection<Integer> nodes) {
        nodes.forEach(node -> earlierUntilNanos.put(node, Long.MAX_VALUE));
    }

    /// @param nanos a time between the last stop of the earlier version and the next start
    void upgraded(int node, long nanos) {
        earlierUntilNanos.put(node, nanos);
    }

    boolean hadEarlierVersion(int node, long nanos) {
        return nanos < earlierUntilNanos.getOrDefault(node, Long.MIN_VALUE);
    }
}
