package io.moldau.broker.partition;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.FormerLeadership;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Finds the leaderships that a node knew when it crashed; see [FormerLeadership].
@NullMarked
public final class FormerLeaderships {
    private FormerLeaderships() {}

    /// @param stored the last image that the node's previous process had stored
    /// @param isLogMissing see [io.moldau.broker.storage.LogManager#wasMissingAtStart]
    public static Map<PartitionId, FormerLeadership> of(
            int nodeId, ClusterImage stored, BiPredicate<TopicPartition, Uuid> isLogMissing) {
        var leaderships = new HashMap<PartitionId, FormerLeadership>();
        for (var topic : stored.topicsOn(nodeId)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var partition = topic.partitions().get(i);
                if (partition.replicas().contains(nodeId)
                        && partition.leader() != PartitionImage.NO_LEADER
                        && !isLogMissing.test(new TopicPartition(topic.name(), i), topic.id())) {
                    leaderships.put(
                            new PartitionId(topic.id(), i),
                            new FormerLeadership(
                                    partition.partitionEpoch(),
                                    partition.leader(),
                                    partition.isr()));
                }
            }
        }
        return leaderships;
    }
}
