package io.moldau.metadata.balancer;

import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus.LogDirMove;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The replica sizes and the disk space of one node.
///
/// @param sizes the bytes of each replica; an empty replica may be absent
/// @param capacityBytes the size of the log directories that accept replicas; 0 if none does
/// @param freeBytes the space in those directories above `disk.min.free.bytes`
/// @param disks the file systems of those directories. A node without any is treated as having one.
/// @param offlineReplicas the replicas in failed log directories
/// @param corruptReplicas the replicas with corrupt records that have not been repaired
public record NodeLoad(
        Map<PartitionId, Long> sizes,
        long capacityBytes,
        long freeBytes,
        List<LogDirMove> logDirMoves,
        List<Disk> disks,
        Set<PartitionId> offlineReplicas,
        Set<PartitionId> corruptReplicas) {

    /// @param freeBytes excludes what the moves between the node's directories have yet to copy
    /// @param incoming the replicas on the disk that a reassignment is adding
    public record Disk(long capacityBytes, long freeBytes, Set<PartitionId> incoming) {
        /// Returns the bytes that the disk can take until it is `percent` full; negative if it is
        /// fuller.
        public long roomBytes(int percent) {
            return freeBytes - (capacityBytes - capacityBytes / 100 * percent);
        }
    }

    public NodeLoad {
        if (disks.isEmpty()) {
            disks = List.of(new Disk(capacityBytes, freeBytes, Set.of()));
        }
    }

    /// The load of a node without a failed directory or a corrupt replica.
    public NodeLoad(
            Map<PartitionId, Long> sizes,
            long capacityBytes,
            long freeBytes,
            List<LogDirMove> logDirMoves,
            List<Disk> disks) {
        this(sizes, capacityBytes, freeBytes, logDirMoves, disks, Set.of(), Set.of());
    }

    /// Returns true if the reports include the partition's size. A replica that is not in sync may
    /// have any part of the records, and a partition without a leader is not copied.
    ///
    /// @param loads the reports by node ID
    public static boolean hasSize(Map<Integer, NodeLoad> loads, PartitionImage partition) {
        return partition.leader() == PartitionImage.NO_LEADER
                || partition.isr().stream().anyMatch(loads::containsKey);
    }
}
