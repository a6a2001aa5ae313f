package io.moldau.broker.fetch;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;

/// Selects the preferred read replica for a consumer (KIP-392).
@FunctionalInterface
public interface NearestReplica {
    /// Always selects the leader.
    NearestReplica LEADER = (_, _, _) -> -1;

    /// Selects an in-sync replica in the consumer's rack, unless the leader is in that rack.
    NearestReplica SAME_RACK = NearestReplica::inRack;

    /// @param rack the consumer's `client.rack`, or empty if it is not set
    /// @return the node id of the replica, or -1 for the leader
    int of(PartitionImage partition, ClusterImage image, String rack);

    /// Returns the selector for a value of `replica.selector.class`. Only Kafka's
    /// `RackAwareReplicaSelector` is recognized.
    static NearestReplica named(String selectorClass) {
        return selectorClass.endsWith(".RackAwareReplicaSelector") ? SAME_RACK : LEADER;
    }

    private static int inRack(PartitionImage partition, ClusterImage image, String rack) {
        if (rack.isEmpty() || isIn(rack, partition.leader(), image)) {
            return -1;
        }
        for (int node : partition.isr()) {
            if (isIn(rack, node, image)) {
                return node;
            }
        }
        return -1;
    }

    private static boolean isIn(String rack, int nodeId, ClusterImage image) {
        var node = image.node(nodeId);
        return node != null && node.eligible() && rack.equals(node.rack());
    }
}
