package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.List;
import java.util.function.BiPredicate;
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
        var isMissing = registration.isLogMissing();
        BiPredicate<TopicImage, Integer> isLost =
                (topic, i) ->
                        awaitsOnlyReplica(topic.partitions().get(i), registration.nodeId())
                                && isMissing.test(new TopicPartition(topic.name(), i), topic.id());
        return ElectLeaders.unclean(image.topics(), isLost).stream().toList();
    }

    private static boolean awaitsOnlyReplica(PartitionImage partition, int nodeId) {
        return !partition.addingReplicas().isEmpty()
                && partition.leader() == PartitionImage.NO_LEADER
                && partition.elr().isEmpty()
                && partition.lastKnownElr().contains(nodeId)
                && partition.originalReplicas().equals(List.of(nodeId));
    }
}
