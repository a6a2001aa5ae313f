package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.PartitionOutcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Keeps new replicas off controller-only nodes, and off brokers whose log directories are all
/// cordoned.
///
/// The rule is enforced before a command is written to the log, not by the state machine: every
/// release must apply a logged command in the same way, and earlier releases treat each registered
/// node as a broker. A command is therefore rejected here, or logged with an explicit assignment.
public final class BrokerOnlyPlacement {
    private BrokerOnlyPlacement() {}

    /// Submits `command`, or the equivalent that assigns replicas to brokers only.
    ///
    /// @param log writes a command to the metadata log
    public static CompletableFuture<Outcome> submit(
            MetadataCommand command,
            ClusterImage image,
            Function<MetadataCommand, CompletableFuture<Outcome>> log) {
        return switch (command) {
            case CreateTopic create when excludesNodes(image) -> create(create, image, log);
            case CreatePartitions grow when excludesNodes(image) -> grow(grow, image, log);
            case AlterReassignments alter when excludesNodes(image) -> reassign(alter, image, log);
            default -> log.apply(command);
        };
    }

    private static boolean excludesNodes(ClusterImage image) {
        return image.nodes().values().stream().anyMatch(node -> isExcluded(node, image));
    }

    private static boolean isExcluded(NodeImage node, ClusterImage image) {
        return !node.isBroker()
                || CordonedLogDirs.coverNode(image, node.id())
                || hasYetToReport(node, image);
    }

    /// A new node reports whether it is cordoned just after its registration. Some earlier releases
    /// never report.
    private static boolean hasYetToReport(NodeImage node, ClusterImage image) {
        return node.fenced()
                && !CordonedLogDirs.areReported(image, node.id())
                && image.nodes().values().stream()
                        .anyMatch(other ->
                                other.featureLevel() <= node.featureLevel()
                                        && CordonedLogDirs.areReported(image, other.id()));
    }

    /// Names the cordoned nodes in a rejection, which otherwise describes them as unregistered.
    private static Outcome withCordonedNodes(Outcome outcome, ClusterImage image) {
        var cordoned =
                image.nodes().keySet().stream()
                        .filter(id -> CordonedLogDirs.coverNode(image, id))
                        .sorted()
                        .toList();
        return outcome instanceof Outcome.Rejected(var error, var message)
                        && !cordoned.isEmpty()
                        && (error == Errors.INVALID_REPLICATION_FACTOR
                                || error == Errors.INVALID_REPLICA_ASSIGNMENT)
                ? new Outcome.Rejected(
                        error,
                        "%s Brokers whose log directories are all cordoned do not count: %s."
                                .formatted(message, cordoned))
                : outcome;
    }

    /// Returns the image without the excluded nodes, for computing a placement. The result must
    /// never be published.
    public static ClusterImage brokersOf(ClusterImage image) {
        if (!excludesNodes(image)) {
            return image;
        }
        var edit = new ImageEdit(image);
        image.nodes().values().stream()
                .filter(node -> isExcluded(node, image))
                .forEach(node -> edit.removeNode(node.id()));
        return edit.build();
    }

    private static CompletableFuture<Outcome> create(
            CreateTopic create,
            ClusterImage image,
            Function<MetadataCommand, CompletableFuture<Outcome>> log) {
        var outcome = TopicDecisions.create(create, brokersOf(image)).outcome();
        if (!(outcome instanceof Outcome.TopicPlaced(var topic))) {
            return CompletableFuture.completedFuture(withCordonedNodes(outcome, image));
        }
        return log.apply(
                new CreateTopic(
                        create.name(),
                        create.topicId(),
                        create.partitionCount(),
                        create.replicationFactor(),
                        replicasFrom(0, topic),
                        create.configs(),
                        create.seed(),
                        create.manual()));
    }

    private static CompletableFuture<Outcome> grow(
            CreatePartitions grow,
            ClusterImage image,
            Function<MetadataCommand, CompletableFuture<Outcome>> log) {
        var before = image.topic(grow.topic());
        var outcome = TopicDecisions.createPartitions(grow, brokersOf(image)).outcome();
        if (before == null || !(outcome instanceof Outcome.TopicPlaced(var topic))) {
            return CompletableFuture.completedFuture(withCordonedNodes(outcome, image));
        }
        var added = replicasFrom(before.partitions().size(), topic);
        return log.apply(
                new CreatePartitions(
                        grow.topic(), grow.newTotal(), added, grow.seed(), grow.manual()));
    }

    private static List<List<Integer>> replicasFrom(int firstPartition, TopicImage topic) {
        return topic.partitions().stream()
                .skip(firstPartition)
                .map(PartitionImage::replicas)
                .toList();
    }

    private static CompletableFuture<Outcome> reassign(
            AlterReassignments alter,
            ClusterImage image,
            Function<MetadataCommand, CompletableFuture<Outcome>> log) {
        var allowed = new ArrayList<Reassignment>();
        var rejections = new ArrayList<Optional<PartitionOutcome>>();
        for (var move : alter.reassignments()) {
            var rejection = rejection(move, image);
            rejections.add(rejection);
            if (rejection.isEmpty()) {
                allowed.add(move);
            }
        }
        return log.apply(new AlterReassignments(List.copyOf(allowed), alter.manual()))
                .thenApply(outcome -> {
                    if (!(outcome instanceof Outcome.PartitionOutcomes(var results))) {
                        return outcome;
                    }
                    // The results keep the order of the command, which may repeat a partition.
                    var applied = results.iterator();
                    return new Outcome.PartitionOutcomes(
                            rejections.stream()
                                    .map(rejection -> rejection.orElseGet(applied::next))
                                    .toList());
                });
    }

    private static Optional<PartitionOutcome> rejection(Reassignment move, ClusterImage image) {
        var target = move.target();
        if (target == null) {
            return Optional.empty();
        }
        var current = image.partition(move.topic(), move.partition());
        for (var node : image.nodes().values()) {
            boolean keepsReplica =
                    node.isBroker() && current != null && current.replicas().contains(node.id());
            if (isExcluded(node, image) && target.contains(node.id()) && !keepsReplica) {
                var reason =
                        node.isBroker()
                                ? (hasYetToReport(node, image)
                                        ? "which is starting for the first time"
                                        : "whose log directories are all cordoned")
                                : "which is a controller and not a broker";
                var message = "The target names node %s, %s.".formatted(node.id(), reason);
                var error = Errors.INVALID_REPLICA_ASSIGNMENT;
                return Optional.of(
                        new PartitionOutcome(move.topic(), move.partition(), error, message));
            }
        }
        return Optional.empty();
    }
}
