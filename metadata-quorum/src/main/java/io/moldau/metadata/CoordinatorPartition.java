package io.moldau.metadata;

import java.util.Optional;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/// The partition of `__consumer_offsets` or `__transaction_state` whose leader coordinates a group
/// or a transactional id. The id is hashed to a partition as in Kafka. A coordinator uses only the
/// partition's leadership, not its log.
///
/// @param node the leader, or `PartitionImage.NO_LEADER`
/// @param epoch the partition's leader epoch, which serves as the coordinator epoch
public record CoordinatorPartition(int partition, int node, int epoch) {

    /// Returns the coordinator partition of a group, or empty if the topic does not exist yet.
    public static Optional<CoordinatorPartition> of(String groupId, ClusterImage image) {
        return inTopic(Topic.GROUP_METADATA_TOPIC_NAME, groupId, image);
    }

    /// Returns the coordinator partition of a transactional id, or empty if the topic does not
    /// exist yet.
    public static Optional<CoordinatorPartition> ofTransactions(
            String transactionalId, ClusterImage image) {
        return inTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, transactionalId, image);
    }

    public static Optional<CoordinatorPartition> inTopic(
            String topicName, String id, ClusterImage image) {
        var topic = image.topic(topicName);
        if (topic == null) {
            return Optional.empty();
        }
        int partition = indexOf(id, topic.partitions().size());
        var leader = topic.partitions().get(partition);
        return Optional.of(
                new CoordinatorPartition(partition, leader.leader(), leader.leaderEpoch()));
    }

    public static int indexOf(String id, int partitionCount) {
        return Utils.abs(id.hashCode()) % partitionCount;
    }
}
