package io.moldau.quorum.balancer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.balancer.NodeLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The latest report of each online broker, and the requests for newer ones.
final class LoadReports {
    private final Map<Integer, NodeLoad> loads = new TreeMap<>();

    /// The time at which each node's latest completed request was sent, even if it failed.
    private final Map<Integer, Long> completedMs = new HashMap<>();

    private final Map<Integer, Long> inFlightSinceMs = new HashMap<>();

    /// Requests the reports that are older than `sinceMs`, and returns true if there are none.
    boolean refresh(ClusterImage image, long sinceMs, long nowMs, List<BalancerEffect> effects) {
        var online = image.brokers().stream().filter(n -> !n.fenced()).map(NodeImage::id).toList();
        loads.keySet().retainAll(online);
        completedMs.keySet().retainAll(online);
        boolean isCurrent = true;
        for (int nodeId : online) {
            if (completedMs.getOrDefault(nodeId, Long.MIN_VALUE) < sinceMs) {
                isCurrent = false;
                if (inFlightSinceMs.putIfAbsent(nodeId, nowMs) == null) {
                    effects.add(new BalancerEffect.RequestLoad(nodeId));
                }
            }
        }
        return isCurrent;
    }

    void onReported(int nodeId, @Nullable NodeLoad load) {
        var sentMs = inFlightSinceMs.remove(nodeId);
        if (sentMs != null) {
            completedMs.put(nodeId, sentMs);
            loads.compute(nodeId, (_, _) -> load);
        }
    }

    /// Returns true if the node has responded to a request that was sent at or after `sinceMs`.
    boolean hasResponded(int nodeId, long sinceMs) {
        return loads.containsKey(nodeId)
                && completedMs.getOrDefault(nodeId, Long.MIN_VALUE) >= sinceMs;
    }

    Map<Integer, NodeLoad> all() {
        return loads;
    }

    boolean isCorrupt(int nodeId, PartitionId id) {
        var load = loads.get(nodeId);
        return load != null && load.corruptReplicas().contains(id);
    }

    /// Returns 0 if the size is unknown.
    long sizeOf(int nodeId, PartitionId id) {
        var load = loads.get(nodeId);
        return load == null ? 0 : load.sizes().getOrDefault(id, 0L);
    }
}
