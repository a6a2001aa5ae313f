package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.placement.ReplicaGrowth;
import io.moldau.metadata.placement.ReplicaPlacement.Candidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;

/// Increases the replication factor of the internal topics as nodes join. A cluster that starts
/// with one node creates them with one replica, and operators are unlikely to reassign them
/// manually. Also elects a leader for their partitions that have no eligible replica left.
final class InternalTopicExpander {
    private final ControllerSettings settings;
    private final ControllerRequestTracker requests;
    private Map<String, Integer> replicationFactors;
    private ClusterImage lastImage = ClusterImage.empty();
    private List<Candidate> liveBrokers = List.of();
    private List<Candidate> healthy = List.of();
    private long stableSinceMs;

    InternalTopicExpander(ControllerSettings settings, ControllerRequestTracker requests) {
        this.settings = settings;
        this.requests = requests;
        replicationFactors = replicationFactors(settings);
    }

    /// The brokers determine the replication factors, and may register after the controller's
    /// election.
    void onSettingsChanged(ControllerSettings changed) {
        replicationFactors = replicationFactors(changed);
    }

    private static Map<String, Integer> replicationFactors(ControllerSettings settings) {
        return Map.of(
                Topic.GROUP_METADATA_TOPIC_NAME,
                settings.offsetsReplicationFactor(),
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                settings.transactionsReplicationFactor());
    }

    /// Waits until the set of live brokers has been stable for a session timeout, so that the new
    /// replicas are spread over all nodes that join together.
    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        updateBrokers(image, nowMs);
        if (liveBrokers.size() < 2 || nowMs - stableSinceMs < settings.sessionTimeoutMs()) {
            return;
        }
        replicationFactors.forEach((name, replicationFactor) -> {
            var topic = image.topic(name);
            if (topic != null) {
                electWhereNoReplicaIsEligible(topic, image, effects);
                grow(topic, Math.min(replicationFactor, healthy.size()), healthy, effects);
            }
        });
    }

    private void updateBrokers(ClusterImage image, long nowMs) {
        if (!image.hasSameNodesAs(lastImage) || !image.balancer().equals(lastImage.balancer())) {
            var live = liveBrokers(image);
            if (!live.equals(liveBrokers)) {
                liveBrokers = live;
                stableSinceMs = nowMs;
            }
            healthy = live.stream().filter(broker -> !isImpaired(broker, image)).toList();
        }
        lastImage = image;
    }

    /// A partition whose last in-sync replica has lost its disk would stay offline, and with it its
    /// coordinator. An unclean election loses nothing, because its state is in the quorum.
    private void electWhereNoReplicaIsEligible(
            TopicImage topic, ClusterImage image, List<ControllerEffect> effects) {
        ElectLeaders.unclean(
                        List.of(topic),
                        (_, i) -> needsUncleanElection(topic.partitions().get(i), image))
                .ifPresent(election -> requests.submit("elect " + topic.name(), election, effects));
    }

    private static boolean needsUncleanElection(PartitionImage partition, ClusterImage image) {
        return partition.leader() == PartitionImage.NO_LEADER
                && partition.elr().isEmpty()
                && partition.lastKnownElr().isEmpty()
                && partition.replicas().stream()
                        .map(image::node)
                        .anyMatch(node -> node != null && node.eligible());
    }

    private static boolean isImpaired(Candidate broker, ClusterImage image) {
        var node = image.node(broker.id());
        return node != null && node.isImpaired();
    }

    private static List<Candidate> liveBrokers(ClusterImage image) {
        return image.brokers().stream()
                .filter(NodeImage::eligible)
                .filter(node -> !image.balancer().isDraining(node.id()))
                .map(node -> new Candidate(node.id(), node.rack()))
                .sorted(Comparator.comparingInt(Candidate::id))
                .toList();
    }

    private void grow(
            TopicImage topic,
            int replicationFactor,
            List<Candidate> liveBrokers,
            List<ControllerEffect> effects) {
        boolean belowTarget =
                topic.partitions().stream()
                        .anyMatch(partition -> partition.replicas().size() < replicationFactor);
        if (!belowTarget || topic.partitions().stream().anyMatch(PartitionImage::reassigning)) {
            return;
        }
        var present = topic.partitions().stream().map(PartitionImage::replicas).toList();
        var grown = ReplicaGrowth.grow(present, liveBrokers, replicationFactor);
        var reassignments = new ArrayList<Reassignment>();
        for (int i = 0; i < grown.size(); i++) {
            if (!grown.get(i).equals(present.get(i))) {
                reassignments.add(new Reassignment(topic.name(), i, grown.get(i)));
            }
        }
        requests.submit(topic.name(), new AlterReassignments(List.copyOf(reassignments)), effects);
    }
}
