package io.moldau.broker.replica;

import io.moldau.broker.replication.NodeEpochs;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.tiering.TieredLog;
import org.jspecify.annotations.Nullable;

/// The state of a partition and the epochs of its replicas' nodes, taken from one metadata image.
///
/// @param minIsr `min.insync.replicas` of the topic
/// @param isBalancerMove true during a reassignment that the balancer has started
/// @param tier null unless the topic is tiered. A leader must know all segments that were committed
///   before its epoch
/// @param copiedEpochEnd see [io.moldau.metadata.link.Links#copiedEpochEnd]
/// @param truncation null unless a rewind must truncate this replica before it takes a role
public record PartitionView(
        PartitionImage image,
        NodeEpochs nodes,
        int minIsr,
        boolean isBalancerMove,
        @Nullable TieredLog tier,
        int copiedEpochEnd,
        @Nullable RewindTask truncation) {
    /// The ISR size that `acks=all` requires: `min.insync.replicas`, capped by the number of
    /// replicas.
    public int effectiveMinIsr() {
        return Math.min(minIsr, image.replicas().size());
    }

    public boolean isUnderMinIsr() {
        return image.isr().size() < effectiveMinIsr();
    }
}
