package io.moldau.broker.partition;

import io.moldau.broker.replication.NodeEpochs;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ReplicaHealth;
import org.apache.kafka.common.TopicPartition;

/// The nodes that may be in the ISR of one partition, according to a metadata image.
///
/// @param self this node, which keeps its epoch during controlled shutdown, so that it can still
///   add its successor to the ISR
record ImageNodeEpochs(int self, ReplicaHealth health) implements NodeEpochs {
    static ImageNodeEpochs of(int self, TopicPartition name, ClusterImage image) {
        var topic = image.topic(name.topic());
        var id = topic == null ? null : new PartitionId(topic.id(), name.partition());
        return new ImageNodeEpochs(self, new ReplicaHealth(image.nodes(), id));
    }

    @Override
    public long epochOf(int nodeId) {
        var node = health.nodes().get(nodeId);
        return node != null && (node.eligible() || nodeId == self)
                ? node.nodeEpoch()
                : NOT_ELIGIBLE;
    }

    @Override
    public boolean isExcludedFromIsr(int nodeId, int isrSize) {
        return health.isExcludedFromIsr(nodeId, self, isrSize);
    }
}
