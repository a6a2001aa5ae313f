package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans the moves that are necessary however even the load is: off lost and draining nodes, to a
/// requested replication factor, into unused racks, and off full disks.
final class RepairPlanner {
    private static final int NO_NODE = -1;

    /// Placing the largest partitions first leaves the small ones to even out the rest.
    private static final Comparator<PlannedPartition> LARGEST_FIRST =
            Comparator.comparingLong(partition -> -partition.size);

    private final PlannedCluster model;
    private final BalancerImage state;
    private final Thresholds thresholds;
    private final List<PlannedNode> receivers;
    private final List<Blocked> blocked = new ArrayList<>();

    RepairPlanner(PlannedCluster model) {
        this.model = model;
        this.state = model.image.balancer();
        this.thresholds = model.request.thresholds();
        this.receivers = model.receivers();
    }

    List<Blocked> blocked() {
        return blocked;
    }

    /// Empties the vacated nodes and reaches the requested replication factors.
    void replaceReplicas() {
        model.partitions.stream()
                .filter(this::isMovingWithoutLeader)
                .forEach(this::blockRunningMove);
        var affected =
                model.partitions.stream().filter(this::needsRepair).sorted(LARGEST_FIRST).toList();
        for (var partition : affected) {
            int factor = requestedFactor(partition);
            boolean hasLeader = partition.image.leader() != PartitionImage.NO_LEADER;
            boolean mayResize = hasLeader && !partition.image.reassigning();
            while (mayResize && partition.replicas.length > factor) {
                partition.remove(leastUseful(partition), MoveReason.REPLICATION_FACTOR);
            }
            int missing = factor - partition.replicas.length;
            for (var node : partition.replicas) {
                if (node.vacatedFor != null) {
                    vacate(partition, node, node.vacatedFor);
                }
            }
            if (mayResize) {
                grow(partition, missing);
            } else if (!hasLeader && missing != 0) {
                block(partition, NO_NODE, MoveReason.REPLICATION_FACTOR, noLeader(partition));
            }
        }
    }

    private boolean isMovingWithoutLeader(PlannedPartition partition) {
        return partition.image.reassigning()
                && partition.image.leader() == PartitionImage.NO_LEADER
                && !state.mayRecreate(partition.topic, partition.image);
    }

    private void blockRunningMove(PlannedPartition partition) {
        for (var node : model.nodes) {
            if (node.vacatedFor != null && partition.image.replicas().contains(node.id)) {
                block(partition, node.id, node.vacatedFor, noLeader(partition));
            }
        }
    }

    private boolean needsRepair(PlannedPartition partition) {
        var image = partition.image;
        if (image.reassigning() && !Planner.mayRetarget(partition.id, image, state)) {
            return false;
        }
        for (var node : partition.replicas) {
            if (node.vacatedFor != null) {
                return true;
            }
        }
        return requestedFactor(partition) != partition.replicas.length;
    }

    private int requestedFactor(PlannedPartition partition) {
        var factors = state.replicationFactors();
        return factors.isEmpty()
                ? partition.replicas.length
                : factors.getOrDefault(partition.topic.id(), partition.replicas.length);
    }

    /// Returns the replica whose removal costs the least availability.
    private static PlannedNode leastUseful(PlannedPartition partition) {
        return Arrays.stream(partition.replicas)
                .min(
                        Comparator.comparing((PlannedNode node) -> partition.isInSync(node))
                                .thenComparing(node -> node.vacatedFor == null)
                                .thenComparing(node -> !partition.usesRack(node.rack, node))
                                .thenComparing(partition::isLedBy)
                                .thenComparingInt(node -> -partition.topicReplicasOn(node))
                                .thenComparingLong(node -> -node.bytes))
                .orElseThrow();
    }

    private void grow(PlannedPartition partition, int count) {
        for (int i = 0; i < count; i++) {
            var target = bestTarget(partition, null, _ -> true);
            if (target == null) {
                block(partition, NO_NODE, MoveReason.REPLICATION_FACTOR, noTarget(partition));
                return;
            }
            partition.add(target, MoveReason.REPLICATION_FACTOR);
        }
    }

    private void vacate(PlannedPartition partition, PlannedNode node, MoveReason reason) {
        if (!reason.isRequested()
                && state.isPinned(partition.topic.id(), partition.id.partition())) {
            block(
                    partition,
                    node.id,
                    reason,
                    "its replicas were assigned manually; drain the node, or run 'moldau partitions"
                            + " unpin'");
            return;
        }
        if (partition.image.leader() == PartitionImage.NO_LEADER
                && !state.mayRecreate(partition.topic, partition.image)) {
            block(partition, node.id, reason, noLeader(partition));
            return;
        }
        var drain = state.drains().get(node.id);
        var target =
                drain == null
                        ? null
                        : bestTarget(partition, node, other -> other.id == drain.replacement());
        target = target == null ? bestTarget(partition, node, _ -> true) : target;
        boolean mayShrink = drain != null && (drain.force() || partition.topic.internal());
        if (target != null) {
            partition.move(node, target, reason);
        } else if (mayShrink && partition.replicas.length > 1 && !hasCandidate(partition)) {
            partition.remove(node, reason);
        } else {
            block(partition, node.id, reason, noTarget(partition));
        }
    }

    /// Returns true if a node could take a replica once it is online and has space.
    private boolean hasCandidate(PlannedPartition partition) {
        return model.nodes.stream()
                .filter(node -> model.image.node(node.id) != null)
                .anyMatch(node -> !state.isDraining(node.id) && !partition.isOn(node));
    }

    private String noTarget(PlannedPartition partition) {
        if (!hasCandidate(partition)) {
            return "all other nodes have a replica of it; add a node, or lower the replication"
                    + " factor";
        }
        return receivers.stream().allMatch(partition::isOn)
                ? "the nodes that could take it are offline or cordoned"
                : "no node has enough free disk space for it";
    }

    private static String noLeader(PlannedPartition partition) {
        if (partition.image.elr().isEmpty() && partition.image.lastKnownElr().isEmpty()) {
            return "it has no leader, because no replica is known to have its records; see"
                    + " 'moldau partitions elect --unclean'";
        }
        var replicas = partition.image.originalReplicas();
        return replicas.size() == 1
                ? "its only replica is on node %s, which is offline".formatted(replicas.getFirst())
                : "it has no leader, because its in-sync replicas among %s are offline"
                        .formatted(replicas);
    }

    private void block(PlannedPartition partition, int nodeId, MoveReason reason, String cause) {
        blocked.add(
                new Blocked(
                        partition.topic.name(),
                        partition.id.partition(),
                        nodeId,
                        reason,
                        cause,
                        partition.image.leader() == PartitionImage.NO_LEADER));
    }

    /// Spreads each partition over as many racks as possible, provided that every broker has one.
    void repairRacks() {
        if (model.image.brokers().stream().anyMatch(node -> node.rack() == null)) {
            return;
        }
        var affected =
                model.partitions.stream()
                        .filter(partition -> partition.mayChangeLeader)
                        .filter(RepairPlanner::repeatsRack)
                        .sorted(LARGEST_FIRST)
                        .toList();
        for (var partition : affected) {
            // From the last replica on, so that the leader moves only if it must.
            for (var node : List.of(partition.replicas).reversed()) {
                var target =
                        partition.usesRack(node.rack, node)
                                ? bestTarget(
                                        partition,
                                        node,
                                        other ->
                                                !partition.usesRack(other.rack, null)
                                                        && hasMargin(other, partition))
                                : null;
                if (target != null) {
                    partition.move(node, target, MoveReason.RACK);
                }
            }
        }
    }

    private static boolean repeatsRack(PlannedPartition partition) {
        for (var node : partition.replicas) {
            if (partition.usesRack(node.rack, node)) {
                return true;
            }
        }
        return false;
    }

    /// Moves replicas off each node above the disk limit until it has reached the target.
    void relieveDisks() {
        for (var node : model.nodes) {
            if (!isFull(node)) {
                continue;
            }
            long target = node.bytesAt(thresholds.diskTargetPercent());
            var candidates =
                    node.partitions.stream()
                            .filter(partition -> partition.weight > 0)
                            .sorted(LARGEST_FIRST)
                            .toList();
            for (var partition : candidates) {
                if (partition.size <= node.usedBytes - target) {
                    relieve(node, partition);
                }
            }
            for (var partition : candidates.reversed()) {
                if (node.usedBytes > target) {
                    relieve(node, partition);
                }
            }
        }
    }

    boolean isFull(PlannedNode node) {
        return node.usedBytes > node.bytesAt(thresholds.diskLimitPercent());
    }

    private void relieve(PlannedNode node, PlannedPartition partition) {
        if (partition.movable && partition.isOn(node)) {
            var target =
                    bestTarget(
                            partition,
                            node,
                            other ->
                                    partition.keepsRacks(node, other)
                                            && hasMargin(other, partition));
            if (target != null) {
                partition.move(node, target, MoveReason.DISK_FULL);
            }
        }
    }

    private boolean hasMargin(PlannedNode node, PlannedPartition partition) {
        return node.staysBelow(thresholds.diskTargetPercent(), partition.size);
    }

    /// Returns the best node for a new replica, or null if none can take it.
    ///
    /// @param leaving the replica that the new one replaces
    private @Nullable PlannedNode bestTarget(
            PlannedPartition partition,
            @Nullable PlannedNode leaving,
            Predicate<PlannedNode> filter) {
        var order =
                Comparator.comparing((PlannedNode node) -> partition.usesRack(node.rack, leaving))
                        .thenComparing(node -> !hasMargin(node, partition))
                        .thenComparingInt(partition::topicReplicasOn)
                        .thenComparingLong(node -> partition.weight > 0 ? node.weight : 0)
                        .thenComparingInt(node -> node.replicas);
        PlannedNode best = null;
        for (var node : receivers) {
            if (!partition.isOn(node)
                    && node.hasSpaceFor(partition.size)
                    && filter.test(node)
                    && (best == null || order.compare(node, best) < 0)) {
                best = node;
            }
        }
        return best;
    }
}
