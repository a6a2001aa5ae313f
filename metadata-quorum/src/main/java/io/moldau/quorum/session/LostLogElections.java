package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;

/// Keeps a last known leader whose log is lost from being elected when its node is unfenced. The
/// other replicas would then truncate their copies, which may be the last ones.
///
/// The node reports such logs while it is still fenced. The metadata cannot decide this, because a
/// node with a new metadata directory may still have its logs.
final class LostLogElections {
    private LostLogElections() {}

    /// Returns the commands to submit, if any.
    ///
    /// @param image an image that includes the registration
    static List<MetadataCommand> of(NodeRegistration registration, ClusterImage image) {
        if (image.supports(FeatureLevel.MISSING_LOGS)) {
            return List.of(); // The replicas report their missing logs in the comparison.
        }
        return image.supports(FeatureLevel.REPLICA_REPAIRS)
                ? reports(registration, image)
                : uncleanElection(registration, image);
    }

    /// The partitions of internal topics hold at most a copy of the metadata.
    private static List<MetadataCommand> reports(
            NodeRegistration registration, ClusterImage image) {
        var node = image.node(registration.nodeId());
        var reports = new ArrayList<MetadataCommand>();
        for (var topic : image.topicsOn(registration.nodeId())) {
            for (int i = 0;
                    node != null && !topic.internal() && i < topic.partitions().size();
                    i++) {
                var partition = topic.partitions().get(i);
                if (partition.lastKnownElr().contains(node.id())
                        && partition.replicas().size() > 1
                        && registration
                                .isLogMissing()
                                .test(new TopicPartition(topic.name(), i), topic.id())) {
                    reports.add(
                            new LeaveIsr(
                                    node.id(),
                                    node.nodeEpoch(),
                                    topic.id(),
                                    i,
                                    partition.leaderEpoch(),
                                    true,
                                    true));
                }
            }
        }
        return reports;
    }

    /// Below that level, only the receivers of a move that are online can win an election.
    private static List<MetadataCommand> uncleanElection(
            NodeRegistration registration, ClusterImage image) {
        var isMissing = registration.isLogMissing();
        BiPredicate<TopicImage, Integer> isLost =
                (topic, i) ->
                        awaitsOnlyReplica(topic.partitions().get(i), registration.nodeId())
                                && isMissing.test(new TopicPartition(topic.name(), i), topic.id());
        return ElectLeaders.unclean(image.topicsOn(registration.nodeId()), isLost).stream()
                .toList();
    }

    private static boolean awaitsOnlyReplica(PartitionImage partition, int nodeId) {
        return !partition.addingReplicas().isEmpty()
                && partition.leader() == PartitionImage.NO_LEADER
                && partition.elr().isEmpty()
                && partition.lastKnownElr().contains(nodeId)
                && partition.originalReplicas().equals(List.of(nodeId));
    }
}
