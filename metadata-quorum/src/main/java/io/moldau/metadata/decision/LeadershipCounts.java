package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;

/// Counts the partitions that a node leads.
public final class LeadershipCounts {
    private LeadershipCounts() {}

    /// Returns the number of partitions that the node leads and that have another replica on an
    /// eligible node, which may take over soon.
    public static int pendingTransfers(int nodeId, ClusterImage image) {
        int count = 0;
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == nodeId && hasOtherEligible(partition, nodeId, image)) {
                    count++;
                }
            }
        }
        return count;
    }

    private static boolean hasOtherEligible(
            PartitionImage partition, int nodeId, ClusterImage image) {
        for (int id : partition.replicas()) {
            if (id != nodeId && ReplicaAssignments.isEligible(id, image)) {
                return true;
            }
        }
        return false;
    }
}
