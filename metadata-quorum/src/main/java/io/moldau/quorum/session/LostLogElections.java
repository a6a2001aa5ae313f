package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.TopicPartitions;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// Keeps the records that a reassignment has copied from an only replica whose log is lost.
///
/// That replica is the last known leader, and is elected when its node is unfenced. The replicas
/// that are being added would then truncate their copies. The node therefore requests an unclean
/// election while it is still fenced, which only they can win. The metadata cannot decide this,
/// because a node with a new metadata directory may still have its logs.
final class LostLogElections {
    private LostLogElections() {}

    /// Returns the election to request, if any.
    ///
    /// @param image an image that includes the registration
    static List<MetadataCommand> of(NodeRegistration registration, ClusterImage image) {
        var topics = new ArrayList<TopicPartitions>();
        for (var topic : image.topics()) {
            var partitions =
                    IntStream.range(0, topic.partitions().size())
                            .filter(i ->
                                    awaitsOnlyReplica(
                                            topic.partitions().get(i), registration.nodeId()))
                            .filter(i ->
                                    registration
                                            .isLogMissing()
                                            .test(new TopicPartition(topic.name(), i), topic.id()))
                            .boxed()
                            .toList();
            if (!partitions.isEmpty()) {
                topics.add(new TopicPartitions(topic.name(), partitions));
            }
        }
        return topics.isEmpty()
                ? List.of()
                : List.of(new ElectLeaders(ElectionType.UNCLEAN, topics));
    }

    private static boolean awaitsOnlyReplica(PartitionImage partition, int nodeId) {
        return !partition.addingReplicas().isEmpty()
                && partition.leader() == PartitionImage.NO_LEADER
                && partition.elr().isEmpty()
                && partition.lastKnownElr().contains(nodeId)
                && partition.originalReplicas().equals(List.of(nodeId));
    }
}
