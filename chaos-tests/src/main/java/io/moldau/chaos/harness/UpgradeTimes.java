package io.moldau.chaos.harness;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Records when each node of a run had an earlier version. Not thread-safe.
@NullMarked
final class UpgradeTimes {
    /// For each node and time, whether the node had the earlier version from then on.
    private final Map<Integer, NavigableMap<Long, Boolean>> changes = new HashMap<>();

    /// Records that these nodes start with an earlier version.
    void startEarlier(Collection<Integer> nodes) {
        nodes.forEach(node -> replaced(node, true, Long.MIN_VALUE));
    }

    /// @param nanos a time between the last stop of one version and the first start of the other
    void replaced(int node, boolean isEarlier, long nanos) {
        changes.computeIfAbsent(node, _ -> new TreeMap<>()).put(nanos, isEarlier);
    }

    boolean hadEarlierVersion(int node, long nanos) {
        var change = changes.getOrDefault(node, Collections.emptyNavigableMap()).floorEntry(nanos);
        return change != null && change.getValue();
    }
}
