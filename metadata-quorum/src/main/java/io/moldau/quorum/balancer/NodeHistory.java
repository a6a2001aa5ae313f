package io.moldau.quorum.balancer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Tracks when the nodes last changed, and since when each has been offline or impaired. A new
/// controller counts both from its election.
final class NodeHistory {
    private final Map<Integer, Long> offlineSinceMs = new HashMap<>();
    private final Map<Integer, Long> impairedSinceMs = new HashMap<>();
    private Map<Integer, NodeImage> nodes = Map.of();
    private long changedAtMs;
    private long membersChangedAtMs;

    /// Returns true if a node has joined or was removed.
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    boolean update(ClusterImage image, long nowMs) {
        var before = nodes;
        nodes = image.nodes();
        if (nodes == before || nodes.equals(before)) {
            return false;
        }
        changedAtMs = nowMs;
        offlineSinceMs.keySet().removeIf(id -> !nodes.containsKey(id) || !nodes.get(id).fenced());
        nodes.values().stream()
                .filter(NodeImage::fenced)
                .forEach(node -> offlineSinceMs.putIfAbsent(node.id(), nowMs));
        impairedSinceMs
                .keySet()
                .removeIf(id -> !nodes.containsKey(id) || !nodes.get(id).isImpaired());
        nodes.values().stream()
                .filter(NodeImage::isImpaired)
                .forEach(node -> impairedSinceMs.putIfAbsent(node.id(), nowMs));
        if (nodes.keySet().equals(before.keySet())) {
            return false;
        }
        membersChangedAtMs = nowMs;
        return true;
    }

    long membersChangedAtMs() {
        return membersChangedAtMs;
    }

    long changedAtMs() {
        return changedAtMs;
    }

    /// Returns -1 if the node is online or not registered.
    long offlineMs(int nodeId, long nowMs) {
        var sinceMs = offlineSinceMs.get(nodeId);
        return sinceMs == null ? -1 : nowMs - sinceMs;
    }

    /// Returns -1 if the node is not impaired.
    long impairedMs(int nodeId, long nowMs) {
        var sinceMs = impairedSinceMs.get(nodeId);
        return sinceMs == null ? -1 : nowMs - sinceMs;
    }

    Set<Integer> offlineFor(long durationMs, long nowMs) {
        return offlineSinceMs.keySet().stream()
                .filter(id -> offlineMs(id, nowMs) >= durationMs)
                .collect(Collectors.toSet());
    }
}
