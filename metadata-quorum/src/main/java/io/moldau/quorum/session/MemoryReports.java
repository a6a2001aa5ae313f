package io.moldau.quorum.session;

import io.moldau.metadata.NodeMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The latest memory report of each node, on the controller. Each session receives only the reports
/// that have changed, so the heartbeats of an idle cluster carry none.
///
/// Confined to the controller's thread.
@NullMarked
final class MemoryReports {
    private static final long INTERVAL_MS_MIN = 200;

    /// All reports of a busy cluster change all the time. With this interval per node, the reports
    /// sent per second grow with the number of nodes, and not with its square.
    private static final long INTERVAL_MS_PER_NODE = 10;

    private final NavigableMap<Long, Report> byVersion = new TreeMap<>();
    private final Map<Integer, Report> byNode = new HashMap<>();
    private long lastVersion;

    /// @param registeredIndex an index at which the node is registered
    private record Report(long version, long registeredIndex, NodeMemory memory) {}

    /// The position of one session.
    final class Reader {
        private long sentVersion;
        private long dueMs = Long.MIN_VALUE;

        /// Returns the reports to send now. One waits until the receiver knows its node, because
        /// the receiver would discard it.
        ///
        /// @param appliedIndex the index up to which the receiver has applied the log
        List<NodeMemory> poll(long appliedIndex, long nowMs) {
            if (nowMs < dueMs || sentVersion == lastVersion) {
                return List.of();
            }
            dueMs = nowMs + Math.max(INTERVAL_MS_MIN, INTERVAL_MS_PER_NODE * byNode.size());
            var changed = new ArrayList<NodeMemory>();
            boolean hasSkipped = false;
            for (var report : byVersion.tailMap(sentVersion, false).values()) {
                if (report.registeredIndex() > appliedIndex) {
                    hasSkipped = true;
                } else {
                    changed.add(report.memory());
                    sentVersion = hasSkipped ? sentVersion : report.version();
                }
            }
            return changed;
        }
    }

    Reader newReader() {
        return new Reader();
    }

    /// @param appliedIndex the index up to which the reporting node has applied the log, which
    ///   includes its registration
    void put(NodeMemory memory, long appliedIndex) {
        var known = byNode.get(memory.nodeId());
        if (known != null && known.memory().equals(memory)) {
            return;
        }
        remove(memory.nodeId());
        long registeredIndex = known == null ? appliedIndex : known.registeredIndex();
        var report = new Report(++lastVersion, registeredIndex, memory);
        byVersion.put(report.version(), report);
        byNode.put(memory.nodeId(), report);
    }

    /// Makes the node's next report a change, for the receivers that have discarded its last one.
    void remove(int nodeId) {
        var known = byNode.remove(nodeId);
        if (known != null) {
            byVersion.remove(known.version());
        }
    }

    void retainNodes(Set<Integer> nodeIds) {
        byNode.keySet().retainAll(nodeIds);
        byVersion.values().removeIf(report -> !nodeIds.contains(report.memory().nodeId()));
    }
}
