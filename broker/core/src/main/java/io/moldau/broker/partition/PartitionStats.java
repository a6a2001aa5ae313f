package io.moldau.broker.partition;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A snapshot of the metrics of one partition on this node.
///
/// @param replicas without those that a reassignment is adding
/// @param minInSync `min.insync.replicas`, capped by the number of replicas
/// @param isLeaderPreferred whether the preferred replica is the leader
/// @param logStartOffset -1 while the log is not open, as are the other offsets and the size; an
///   idle log is not opened to collect metrics
public record PartitionStats(
        String topic,
        int partition,
        boolean leads,
        int replicas,
        int inSync,
        int minInSync,
        boolean isLeaderPreferred,
        long logStartOffset,
        long highWatermark,
        long logEndOffset,
        long sizeBytes) {

    /// Collects the metrics of all partitions on this node, with one task per shard. Omits those of
    /// a blocked shard.
    public static CompletableFuture<List<PartitionStats>> of(ReplicaManager replicaManager) {
        var byShard = new ItemsByShard<Partition>();
        replicaManager.all().forEach(partition -> byShard.add(partition.shard(), partition));
        return byShard.query(partition -> of(partition, replicaManager.nodeId()));
    }

    /// Must run on the partition's shard thread.
    private static PartitionStats of(Partition partition, int nodeId) {
        var image = partition.leadership();
        var logHandle = partition.replica().logHandle();
        var log = logHandle.isOpen() ? logHandle.log() : null;
        return new PartitionStats(
                partition.name().topic(),
                partition.name().partition(),
                image.leader() == nodeId,
                image.originalReplicaCount(),
                image.isr().size(),
                partition.replica().view().effectiveMinIsr(),
                image.leader() == image.replicas().getFirst(),
                partition.logStartOffset(),
                log == null ? -1 : partition.highWatermark(),
                log == null ? -1 : log.logEndOffset(),
                log == null ? -1 : log.sizeBytes());
    }

    public boolean isUnderReplicated() {
        return inSync < replicas;
    }

    public boolean isUnderMinIsr() {
        return inSync < minInSync;
    }

    public boolean isAtMinIsr() {
        return inSync == minInSync;
    }
}
