package io.moldau.metadata.balancer.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.BalancerCommand.CancelDrain;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.BalancerCommand.SetPaused;
import io.moldau.metadata.BalancerCommand.SetPinned;
import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.decision.NodeDecisions;
import io.moldau.metadata.decision.PartitionRules;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Applies what operators request of the balancer. [MoveDecisions] applies its moves.
public final class BalancerDecisions {
    private static final int LISTED_TOPICS_MAX = 5;

    private BalancerDecisions() {}

    public static Decision decide(ChangeBalancer command, ClusterImage image) {
        var unsupported = FeatureDecisions.checkSupported(command, image);
        if (unsupported != null) {
            return new Decision(image, unsupported);
        }
        var state = image.balancer();
        return switch (command.change()) {
            case SetPaused(var paused) -> put(state.withPaused(paused), image);
            case StartDrain(var drain) -> startDrain(drain, image);
            case CancelDrain(var nodeId) when image.node(nodeId) == null ->
                    new Decision(image, NodeDecisions.notRegistered(nodeId));
            case CancelDrain(var nodeId) ->
                    put(state.withDrains(state.drains().minus(nodeId)), image);
            case SetPinned pin -> setPinned(pin, image);
            case SetReplicationFactor set -> setReplicationFactor(set, image);
            case MoveReplicas(var moves) -> MoveDecisions.apply(moves, image);
        };
    }

    static Decision put(BalancerImage state, ClusterImage image) {
        return done(
                state.equals(image.balancer())
                        ? image
                        : new ImageEdit(image).balancer(state).build());
    }

    private static Decision startDrain(Drain drain, ClusterImage image) {
        int nodeId = drain.nodeId();
        if (image.node(nodeId) == null) {
            return new Decision(image, NodeDecisions.notRegistered(nodeId));
        }
        var others = remainingBrokers(image).stream().filter(id -> id != nodeId).toList();
        if (drain.replacement() != Drain.ANY_NODE && !others.contains(drain.replacement())) {
            return rejected(
                    image,
                    Errors.INVALID_REQUEST,
                    "Node %s cannot replace node %s: it must be another broker that is not being drained."
                            .formatted(drain.replacement(), nodeId));
        }
        if (others.isEmpty() && !image.brokers().isEmpty()) {
            return rejected(
                    image,
                    Errors.INVALID_REQUEST,
                    "Node %s cannot be drained because no other broker would remain: add a node first."
                            .formatted(nodeId));
        }
        var tooWide =
                image.topics().stream()
                        .filter(topic -> needsNode(topic, nodeId, others.size(), image))
                        .map(TopicImage::name)
                        .sorted()
                        .toList();
        if (!tooWide.isEmpty() && !drain.force()) {
            return rejected(
                    image,
                    Errors.INVALID_REPLICATION_FACTOR,
                    "No other node can take the replicas of node %s, because only %s would remain for %s: add a node, or lower the replication factor with 'moldau topics alter'."
                            .formatted(nodeId, others.size(), list(tooWide)));
        }
        var state = image.balancer();
        return put(state.withDrains(state.drains().plus(nodeId, drain)), image);
    }

    /// Internal topics are exempt: their replication factor follows the size of the cluster.
    private static boolean needsNode(
            TopicImage topic, int nodeId, int otherBrokers, ClusterImage image) {
        var requested = image.balancer().replicationFactors().get(topic.id());
        return !topic.internal()
                && topic.partitions().stream()
                        .filter(partition -> partition.replicas().contains(nodeId))
                        .map(partition ->
                                requested != null
                                        ? requested.intValue()
                                        : partition.targetReplicas().size())
                        .anyMatch(factor -> factor > otherBrokers);
    }

    private static String list(List<String> topics) {
        int listed = Math.min(topics.size(), LISTED_TOPICS_MAX);
        var names = String.join(", ", topics.subList(0, listed));
        return listed < topics.size()
                ? "the topics %s and %s more".formatted(names, topics.size() - listed)
                : (listed == 1 ? "the topic " : "the topics ") + names;
    }

    private static List<Integer> remainingBrokers(ClusterImage image) {
        return image.brokers().stream()
                .map(NodeImage::id)
                .filter(id -> !image.balancer().drains().containsKey(id))
                .toList();
    }

    private static Decision setPinned(SetPinned command, ClusterImage image) {
        var topic = image.topic(command.topicId());
        if (topic == null) {
            return Decision.unknownTopic(command.topicId(), image);
        }
        for (int partition : command.partitions()) {
            if (!topic.hasPartition(partition)) {
                return rejected(
                        image,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "The topic %s has no partition %s.".formatted(topic.name(), partition));
            }
        }
        return put(
                image.balancer().withPinned(topic.id(), command.partitions(), command.pinned()),
                image);
    }

    private static Decision setReplicationFactor(SetReplicationFactor command, ClusterImage image) {
        var topic = image.topic(command.topicId());
        if (topic == null) {
            return Decision.unknownTopic(command.topicId(), image);
        }
        int factor = command.replicationFactor();
        int brokers = remainingBrokers(image).size();
        int minIsr = PartitionRules.of(topic.name(), image).minIsr(topic);
        boolean shrinks =
                topic.partitions().stream()
                        .anyMatch(partition -> partition.targetReplicas().size() > factor);
        String error = null;
        if (topic.internal()) {
            error =
                    "The replication factor of %s follows the number of brokers and cannot be set."
                            .formatted(topic.name());
        } else if (factor < 1 || factor > brokers) {
            error =
                    "The replication factor must be between 1 and %s, the number of brokers that are not being drained, but is %s."
                            .formatted(brokers, factor);
        } else if (shrinks && factor < minIsr) {
            error =
                    "The replication factor %s is below min.insync.replicas=%s of the topic %s: lower that setting first."
                            .formatted(factor, minIsr, topic.name());
        }
        var state = image.balancer();
        return error != null
                ? rejected(image, Errors.INVALID_REPLICATION_FACTOR, error)
                : put(
                        state.withReplicationFactors(
                                state.replicationFactors().plus(topic.id(), factor)),
                        image);
    }
}
