package io.moldau.broker.fetch;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;

/// Selects the preferred read replica for a consumer (KIP-392).
@FunctionalInterface
public interface ReadReplicaSelector {
    /// Always selects the leader.
    ReadReplicaSelector LEADER = (_, _, _) -> -1;

    /// Selects an in-sync replica in the consumer's rack, unless the leader is in that rack.
    ReadReplicaSelector SAME_RACK = ReadReplicaSelector::selectInRack;

    /// @param rack the consumer's `client.rack`, or empty if it is not set
    /// @return the node id of the replica, or -1 for the leader
    int select(PartitionImage partition, ClusterImage image, String rack);

    /// Returns the selector for a value of `replica.selector.class`. Only Kafka's
    /// `RackAwareReplicaSelector` is recognized.
    static ReadReplicaSelector forClassName(String selectorClass) {
        return selectorClass.endsWith(".RackAwareReplicaSelector") ? SAME_RACK : LEADER;
    }

    private static int selectInRack(PartitionImage partition, ClusterImage image, String rack) {
        if (rack.isEmpty() || isInRack(rack, partition.leader(), image)) {
            return -1;
        }
        for (int node : partition.isr()) {
            if (isInRack(rack, node, image)) {
                return node;
            }
        }
        return -1;
    }

    private static boolean isInRack(String rack, int nodeId, ClusterImage image) {
        var node = image.node(nodeId);
        return node != null && node.eligible() && !node.isImpaired() && rack.equals(node.rack());
    }
}
