package io.moldau.metadata;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The controller's finding that some or all replicas of a running node cannot serve clients as
/// well as the replicas on other nodes. [ReplicaHealth] has the consequences for a partition.
///
/// @param directory the path of the data directory, or `null` if the cause is not a data directory
/// @param partitions the partitions whose replicas are affected, or `null` for all replicas of the
///   node
public record Impairment(
        Cause cause, @Nullable String directory, @Nullable Set<PartitionId> partitions) {

    public enum Cause {
        /// The node does not apply the metadata log.
        METADATA_STALLED,
        /// Operations on a data directory hang or are repeatedly slow.
        DISK_STALLED,
        /// A data directory has so little free space that it rejects producers.
        DISK_LOW,
        /// The node's heartbeats or metadata are late most of the time.
        NODE_SLOW,
        /// The syncs of a data directory take much longer than those of the other nodes. Requires
        /// [FeatureLevel#SLOW_DISKS].
        DISK_SLOW
    }

    /// Returns an impairment of all replicas of a node.
    public static Impairment ofNode(Cause cause) {
        return new Impairment(cause, null, null);
    }

    /// Returns true if the node's replica of the partition is affected.
    ///
    /// @param partition `null` for a new partition, which is in no directory yet
    public boolean affects(@Nullable PartitionId partition) {
        return partitions == null || (partition != null && partitions.contains(partition));
    }

    /// Describes the impairment of a node to an operator, in one sentence.
    String describe(int nodeId) {
        return switch (cause) {
            case METADATA_STALLED ->
                    "Node %s does not apply metadata changes: check its metadata disk."
                            .formatted(nodeId);
            case DISK_STALLED ->
                    "The directory %s of node %s hangs or is slow: check its disk."
                            .formatted(directory, nodeId);
            case DISK_LOW ->
                    "The directory %s of node %s is nearly full: free space on its disk."
                            .formatted(directory, nodeId);
            case NODE_SLOW ->
                    "Node %s is slow: check its CPU limit, its memory and its network."
                            .formatted(nodeId);
            case DISK_SLOW ->
                    "The directory %s of node %s syncs much more slowly than those of the other nodes: check its disk."
                            .formatted(directory, nodeId);
        };
    }

    /// Omits the partitions, of which there may be thousands.
    @Override
    public String toString() {
        return directory == null ? cause.name() : "%s(%s)".formatted(cause, directory);
    }
}
