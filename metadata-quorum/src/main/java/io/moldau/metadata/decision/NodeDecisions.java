package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.accepted;
import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.SyncedTopics;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies node lifecycle commands (registration, fencing, controlled shutdown) and their effects
/// on the node's partitions.
public final class NodeDecisions {
    private NodeDecisions() {}

    public static Decision register(RegisterNode command, ClusterImage image) {
        var existing = image.node(command.nodeId());
        if (existing != null && existing.incarnation().equals(command.incarnation())) {
            return accepted(image, new Outcome.NodeRegistered(existing.nodeEpoch()));
        }
        var rejection = checkRegistration(command, existing, image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        long nodeEpoch = image.parts().lastNodeEpoch() + 1;
        boolean isOnlyNode =
                image.nodes().isEmpty() || (existing != null && image.nodes().size() == 1);
        var node =
                new NodeImage(
                        command.nodeId(),
                        command.incarnation(),
                        nodeEpoch,
                        command.directoryId(),
                        List.copyOf(command.endpoints()),
                        command.clusterAddress(),
                        command.rack(),
                        !isOnlyNode,
                        false,
                        existing != null && existing.observerOnly(),
                        command.featureLevel(),
                        List.of());
        var registered = withNode(image, node).lastNodeEpoch(nodeEpoch).build();
        boolean sameDisk = existing == null || existing.directoryId().equals(command.directoryId());
        Set<PartitionId> intact =
                sameDisk && image.supports(FeatureLevel.REPLICA_REPAIRS)
                        ? command.intact()
                        : Set.of();
        var synced =
                sameDisk && image.supports(FeatureLevel.DURABLE_WRITES)
                        ? command.synced()
                        : SyncedTopics.NONE;
        int id = command.nodeId();
        var after =
                BulkPartitionUpdate.applyOnNode(
                        id,
                        registered,
                        partition -> partition.replicas().contains(id),
                        change -> {
                            if (!sameDisk) {
                                change.withoutLostLog(id);
                            } else if (command.clean() || intact.contains(change.partition())) {
                                change.without(id);
                            } else if (synced.contains(change.partition().topicId())) {
                                change.withoutSynced(id);
                            } else {
                                change.withoutUnclean(id);
                            }
                        });
        if (!sameDisk || !command.clean()) {
            after = TrashDecisions.withoutNode(after, id, !sameDisk, intact, synced);
        }
        return accepted(after, new Outcome.NodeRegistered(nodeEpoch));
    }

    private static ImageEdit withNode(ClusterImage image, NodeImage node) {
        var edit = new ImageEdit(image).put(node);
        return node.fenced() ? edit : edit.put(image.kafkaImport().withUnfenced(node.id()));
    }

    private static @Nullable Rejected checkRegistration(
            RegisterNode command, @Nullable NodeImage existing, ClusterImage image) {
        if (command.nodeId() < 0) {
            return new Rejected(
                    Errors.INVALID_REQUEST,
                    "The node ID must not be negative, but is %s.".formatted(command.nodeId()));
        }
        if (image.kafkaImport().isInProgress()) {
            return new Rejected(
                    Errors.INVALID_REQUEST,
                    "The cluster is being imported from Kafka, but node %s has no imported data: run moldau import on it, or start it when the other nodes serve clients."
                            .formatted(command.nodeId()));
        }
        if (command.featureLevel() < image.featureLevel()) {
            return new Rejected(
                    Errors.UNSUPPORTED_VERSION,
                    FeatureDecisions.unsupportedLevelMessage(
                            "Node " + command.nodeId(),
                            command.featureLevel(),
                            image.featureLevel()));
        }
        if (existing == null) {
            return null;
        }
        if (command.knownEpoch() < existing.nodeEpoch()) {
            return staleEpoch(existing, command.knownEpoch());
        }
        // A directory cannot be open in two processes, so the same directory ID proves that the
        // previous process has exited. A different one may belong to a second node configured with
        // the same ID.
        boolean otherDisk = !existing.directoryId().equals(command.directoryId());
        return otherDisk && !existing.fenced() && image.nodes().size() > 1
                ? new Rejected(
                        Errors.DUPLICATE_BROKER_REGISTRATION,
                        "Node ID %s is in use by a live node with a different directory ID."
                                .formatted(existing.id()))
                : null;
    }

    public static Decision unfence(UnfenceNode command, ClusterImage image) {
        var rejection = checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var node = image.nodes().get(command.nodeId());
        if (!node.fenced()) {
            return done(image);
        }
        var unfenced = withNode(image, node.withState(false, false)).build();
        return done(
                BulkPartitionUpdate.applyOnNode(
                        node.id(),
                        unfenced,
                        partition ->
                                partition.leader() == PartitionImage.NO_LEADER
                                        && partition.replicas().contains(node.id()),
                        _ -> {}));
    }

    public static Decision fence(FenceNode command, ClusterImage image) {
        var rejection = checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var node = image.nodes().get(command.nodeId());
        if (node.fenced()) {
            return done(image);
        }
        var fenced = new ImageEdit(image).put(node.withState(true, false)).build();
        return done(removeFromAllIsrs(fenced, node.id()));
    }

    /// Returns the image with `nodeId` removed from every ISR.
    private static ClusterImage removeFromAllIsrs(ClusterImage image, int nodeId) {
        return BulkPartitionUpdate.applyOnNode(
                nodeId,
                image,
                partition -> partition.isr().contains(nodeId),
                change -> change.without(nodeId));
    }

    public static Decision beginControlledShutdown(
            BeginControlledShutdown command, ClusterImage image) {
        var rejection = checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var node = image.nodes().get(command.nodeId());
        var after = image;
        if (node.eligible()) {
            after = new ImageEdit(image).put(node.withState(false, true)).build();
            after =
                    BulkPartitionUpdate.applyOnNode(
                            node.id(),
                            after,
                            partition -> partition.isr().contains(node.id()),
                            _ -> {});
        }
        return accepted(
                after,
                new Outcome.ControlledShutdownStarted(
                        LeadershipCounts.pendingTransfers(node.id(), after)));
    }

    public static Decision unregister(UnregisterNode command, ClusterImage image) {
        var node = image.node(command.nodeId());
        if (node == null) {
            return new Decision(image, notRegistered(command.nodeId()));
        }
        var edit =
                new ImageEdit(image)
                        .removeNode(node.id())
                        .balancer(image.balancer().withoutNode(node.id()));
        return done(
                removeFromAllIsrs(
                        TrashDecisions.withoutNode(
                                edit.build(), node.id(), true, Set.of(), SyncedTopics.NONE),
                        node.id()));
    }

    public static Decision setObserverOnly(SetObserverOnly command, ClusterImage image) {
        var node = image.node(command.nodeId());
        if (node == null) {
            return new Decision(image, notRegistered(command.nodeId()));
        }
        return node.observerOnly() == command.observerOnly()
                ? done(image)
                : done(
                        new ImageEdit(image)
                                .put(node.withObserverOnly(command.observerOnly()))
                                .build());
    }

    public static Decision setImpairments(SetImpairments command, ClusterImage image) {
        var rejection = FeatureDecisions.checkSupported(command, image);
        if (rejection == null) {
            rejection = checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        }
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var node = image.nodes().get(command.nodeId());
        if (node.impairments().equals(command.impairments())) {
            return done(image);
        }
        var changed = new ImageEdit(image).put(node.withImpairments(command.impairments())).build();
        return done(
                BulkPartitionUpdate.applyOnNode(
                        node.id(),
                        changed,
                        partition -> partition.isr().contains(node.id()),
                        _ -> {}));
    }

    public static Decision allocateProducerIds(AllocateProducerIds command, ClusterImage image) {
        var rejection = checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        long first = image.parts().nextProducerId();
        if (first > Long.MAX_VALUE - ClusterImage.PRODUCER_ID_BLOCK_SIZE) {
            return rejected(
                    image, Errors.UNKNOWN_SERVER_ERROR, "All producer IDs have been allocated.");
        }
        return accepted(
                new ImageEdit(image)
                        .nextProducerId(first + ClusterImage.PRODUCER_ID_BLOCK_SIZE)
                        .build(),
                new Outcome.ProducerIdsAllocated(first, ClusterImage.PRODUCER_ID_BLOCK_SIZE));
    }

    static @Nullable Rejected checkNodeEpoch(int nodeId, long nodeEpoch, ClusterImage image) {
        var node = image.node(nodeId);
        if (node == null) {
            return notRegistered(nodeId);
        }
        return node.nodeEpoch() == nodeEpoch ? null : staleEpoch(node, nodeEpoch);
    }

    public static Rejected notRegistered(int nodeId) {
        return new Rejected(
                Errors.BROKER_ID_NOT_REGISTERED, "No node %s is registered.".formatted(nodeId));
    }

    private static Rejected staleEpoch(NodeImage node, long requestEpoch) {
        return new Rejected(
                Errors.STALE_BROKER_EPOCH,
                "Node %s has epoch %s, but the request has epoch %s."
                        .formatted(node.id(), node.nodeEpoch(), requestEpoch));
    }
}
