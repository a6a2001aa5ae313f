package io.moldau.broker.limits;

import io.moldau.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The heap that some state of the quorum needs.
///
/// @param sharedBytes what every node holds
/// @param replicas the number of replicas by node
record Footprint(long sharedBytes, Map<Integer, Long> replicas) {
    static final Footprint NONE = shared(0);

    /// A replica with an open log and one segment. `StateHeapTest` compares it with a node.
    static final int REPLICA_BYTES = 5_000;

    static Footprint shared(long bytes) {
        return new Footprint(bytes, Map.of());
    }

    static Footprint of(long sharedBytes, Iterable<List<Integer>> assignment) {
        var replicas = new HashMap<Integer, Long>();
        assignment.forEach(nodes -> nodes.forEach(node -> replicas.merge(node, 1L, Long::sum)));
        return new Footprint(sharedBytes, replicas);
    }

    /// Assumes that the replicas are placed evenly on the live brokers.
    static Footprint spread(long sharedBytes, long replicaCount, ClusterImage image) {
        var brokers = image.brokers().stream().filter(node -> !node.fenced()).toList();
        var replicas = new HashMap<Integer, Long>();
        brokers.forEach(
                node -> replicas.put(node.id(), Math.ceilDiv(replicaCount, brokers.size())));
        return new Footprint(sharedBytes, replicas);
    }

    long replicaBytesOn(int nodeId) {
        return REPLICA_BYTES * replicas.getOrDefault(nodeId, 0L);
    }

    long bytesOn(int nodeId) {
        return sharedBytes + replicaBytesOn(nodeId);
    }

    Footprint plus(Footprint other) {
        return plus(other, 1);
    }

    Footprint minus(Footprint other) {
        return plus(other, -1);
    }

    private Footprint plus(Footprint other, int sign) {
        var sum = new HashMap<>(replicas);
        other.replicas.forEach((node, count) -> sum.merge(node, sign * count, Long::sum));
        sum.values().removeIf(count -> count == 0);
        return new Footprint(sharedBytes + sign * other.sharedBytes, sum);
    }
}
