package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.accepted;
import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies the commands that create and delete topics and add partitions.
public final class TopicDecisions {
    private TopicDecisions() {}

    public static Decision create(CreateTopic submitted, ClusterImage image) {
        var command = withoutStaleAssignment(submitted, image);
        var nodes = ExcludedNodes.removeFrom(image);
        var existing = image.topic(command.name());
        if (existing != null && existing.id().equals(command.topicId())) {
            return accepted(image, new Outcome.TopicPlaced(existing)); // A retry.
        }
        var rejection = checkNameAndId(command.name(), command.topicId(), image);
        if (rejection == null) {
            rejection = checkPartitionsAndReplicas(command, nodes);
        }
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var topic = new TopicImage(command.topicId(), command.name(), partitionsOf(command, nodes));
        var after = put(topic, command.manual(), 0, image);
        if (!command.configs().isEmpty()) {
            after.configs(configResource(topic), command.configs());
        }
        return placed(topic, after.build());
    }

    private static Decision placed(TopicImage topic, ClusterImage after) {
        var changed = withoutImpairedInIsr(topic, after);
        return changed == null
                ? accepted(after, new Outcome.TopicPlaced(topic))
                : accepted(
                        new ImageEdit(after).put(changed).build(),
                        new Outcome.TopicPlaced(changed));
    }

    /// Removes impaired replicas from the ISRs of a topic with new partitions, so that writes do
    /// not wait for them. Returns null if nothing changes.
    ///
    /// @param image has the topic's configuration
    public static @Nullable TopicImage withoutImpairedInIsr(TopicImage topic, ClusterImage image) {
        return image.hasImpairedNodes()
                ? BulkPartitionUpdate.apply(topic, image, _ -> true, _ -> {})
                : null;
    }

    /// Drops an automatic assignment that was computed before one of its nodes was excluded.
    private static CreateTopic withoutStaleAssignment(CreateTopic command, ClusterImage image) {
        var assignment = command.assignment();
        return command.manual() || !ExcludedNodes.areIn(assignment, image)
                ? command
                : CreateTopic.withAutomaticPlacement(
                        command.name(),
                        command.topicId(),
                        assignment.size(),
                        assignment.getFirst().size(),
                        command.configs(),
                        command.seed());
    }

    private static CreatePartitions withoutStaleAssignment(
            CreatePartitions command, ClusterImage image) {
        return command.manual() || !ExcludedNodes.areIn(command.assignment(), image)
                ? command
                : new CreatePartitions(
                        command.topic(), command.newTotal(), List.of(), command.seed());
    }

    /// Puts the topic, and pins its partitions from `firstNew` on if they were assigned manually.
    private static ImageEdit put(
            TopicImage topic, boolean manual, int firstNew, ClusterImage image) {
        var edit = new ImageEdit(image).put(topic);
        if (manual && image.supports(FeatureLevel.BALANCER)) {
            var added = IntStream.range(firstNew, topic.partitions().size()).boxed().toList();
            edit.balancer(image.balancer().withPinned(topic.id(), added, true));
        }
        return edit;
    }

    /// Returns the replication factor of the partitions that are added to a topic.
    static int replicationFactorOf(TopicImage topic, ClusterImage image) {
        var first = topic.partitions().getFirst();
        return image.supports(FeatureLevel.BALANCER)
                ? image.balancer()
                        .replicationFactors()
                        .getOrDefault(topic.id(), first.targetReplicas().size())
                : first.replicas().size();
    }

    /// Returns null if a topic with this name and ID can be created.
    public static @Nullable Rejected checkNameAndId(String name, Uuid topicId, ClusterImage image) {
        if (image.topic(name) != null) {
            return new Rejected(
                    Errors.TOPIC_ALREADY_EXISTS, "Topic '%s' already exists.".formatted(name));
        }
        try {
            Topic.validate(name);
        } catch (InvalidTopicException illegal) {
            return new Rejected(Errors.INVALID_TOPIC_EXCEPTION, illegal.getMessage());
        }
        var key = ImageEdit.collisionKey(name);
        var collidingName = key == null ? null : image.parts().namesByCollisionKey().get(key);
        if (collidingName != null) {
            return new Rejected(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    "Topic '%s' collides with existing topic: %s".formatted(name, collidingName));
        }
        if (topicId.equals(Uuid.ZERO_UUID) || image.topic(topicId) != null) {
            return new Rejected(
                    Errors.INVALID_REQUEST,
                    "Topic ID %s is reserved or already in use.".formatted(topicId));
        }
        return null;
    }

    private static @Nullable Rejected checkPartitionsAndReplicas(
            CreateTopic command, ClusterImage image) {
        if (!command.assignment().isEmpty()) {
            return ReplicaAssignments.checkPartitionLimit(command.assignment().size()) != null
                    ? ReplicaAssignments.checkPartitionLimit(command.assignment().size())
                    : ReplicaAssignments.checkManualAssignment(command.assignment(), image, 0);
        }
        if (command.partitionCount() < 1) {
            return new Rejected(
                    Errors.INVALID_PARTITIONS,
                    "Number of partitions must be larger than 0, but is %s."
                            .formatted(command.partitionCount()));
        }
        if (command.replicationFactor() < 1) {
            return new Rejected(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, but is %s."
                            .formatted(command.replicationFactor()));
        }
        var overLimit = ReplicaAssignments.checkPartitionLimit(command.partitionCount());
        return overLimit != null
                ? overLimit
                : ReplicaAssignments.checkPlacement(replicationFactorOf(command, image), image);
    }

    /// Caps the replication factor of internal topics at the number of registered nodes. They are
    /// created automatically, and could otherwise never be created on a small cluster.
    static int replicationFactorOf(CreateTopic command, ClusterImage image) {
        int registered = image.nodes().size();
        return Topic.isInternal(command.name()) && registered > 0
                ? Math.min(command.replicationFactor(), registered)
                : command.replicationFactor();
    }

    private static List<PartitionImage> partitionsOf(CreateTopic command, ClusterImage image) {
        return command.assignment().isEmpty()
                ? ReplicaAssignments.place(
                        0,
                        command.partitionCount(),
                        replicationFactorOf(command, image),
                        command.seed(),
                        image)
                : ReplicaAssignments.toPartitions(command.assignment(), image);
    }

    public static Decision delete(DeleteTopic command, ClusterImage image) {
        var topic = image.topic(command.topicId());
        if (topic == null) {
            return Decision.unknownTopic(command.topicId(), image);
        }
        return done(new ImageEdit(image).remove(topic).markDeleted(topic.id()).build());
    }

    public static Decision createPartitions(CreatePartitions submitted, ClusterImage image) {
        var command = withoutStaleAssignment(submitted, image);
        var nodes = ExcludedNodes.removeFrom(image);
        var topic = image.topic(command.topic());
        if (topic == null) {
            return rejected(
                    image,
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "The topic '%s' does not exist.".formatted(command.topic()));
        }
        int currentCount = topic.partitions().size();
        int added = command.newTotal() - currentCount;
        int replicationFactor = replicationFactorOf(topic, image);
        var rejection = checkNewPartitions(command, topic, added, replicationFactor, nodes);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var partitions = new ArrayList<>(topic.partitions());
        partitions.addAll(
                command.assignment().isEmpty()
                        ? ReplicaAssignments.place(
                                currentCount, added, replicationFactor, command.seed(), nodes)
                        : ReplicaAssignments.toPartitions(command.assignment(), image));
        var grown = new TopicImage(topic.id(), topic.name(), List.copyOf(partitions));
        return placed(grown, put(grown, command.manual(), currentCount, image).build());
    }

    private static @Nullable Rejected checkNewPartitions(
            CreatePartitions command,
            TopicImage topic,
            int added,
            int replicationFactor,
            ClusterImage image) {
        if (command.newTotal() <= topic.partitions().size()) {
            return new Rejected(
                    Errors.INVALID_PARTITIONS,
                    "The topic %s currently has %s partition(s); %s would not be an increase."
                            .formatted(
                                    topic.name(), topic.partitions().size(), command.newTotal()));
        }
        var overLimit = ReplicaAssignments.checkPartitionLimit(added);
        if (overLimit != null) {
            return overLimit;
        }
        if (command.assignment().isEmpty()) {
            return ReplicaAssignments.checkPlacement(replicationFactor, image);
        }
        if (command.assignment().size() != added) {
            return new Rejected(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Attempted to add %s partition(s), but %s assignment(s) were specified."
                            .formatted(added, command.assignment().size()));
        }
        return ReplicaAssignments.checkManualAssignment(
                command.assignment(), image, replicationFactor);
    }

    static ConfigResource configResource(TopicImage topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    }
}
