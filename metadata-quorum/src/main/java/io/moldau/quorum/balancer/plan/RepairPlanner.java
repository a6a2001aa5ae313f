package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans the moves that are necessary however even the load is: off lost disks and nodes and
/// draining nodes, to a requested replication factor, into unused racks, and off full disks.
final class RepairPlanner {
    private static final int NO_NODE = -1;

    /// Placing the largest partitions first leaves the small ones to even out the rest.
    private static final Comparator<PlannedPartition> LARGEST_FIRST =
            Comparator.comparingLong(partition -> -partition.size);

    /// If the disks cannot take all replicas, the partitions closest to an outage get the space.
    private static final Comparator<PlannedPartition> FEWEST_IN_SYNC_FIRST =
            Comparator.comparingInt(partition -> partition.image.isr().size());

    private final PlannedCluster model;
    private final BalancerImage state;
    private final Thresholds thresholds;
    private final List<PlannedNode> receivers;
    private final boolean allBrokersHaveRacks;
    private final List<Blocked> blocked = new ArrayList<>();

    RepairPlanner(PlannedCluster model) {
        this.model = model;
        this.state = model.image.balancer();
        this.thresholds = model.request.thresholds();
        this.receivers = model.receivers();
        this.allBrokersHaveRacks =
                model.image.brokers().stream().allMatch(node -> node.rack() != null);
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
                model.partitions.stream()
                        .filter(this::needsRepair)
                        .sorted(FEWEST_IN_SYNC_FIRST.thenComparing(LARGEST_FIRST))
                        .toList();
        for (var partition : affected) {
            int factor = requestedFactor(partition);
            boolean hasLeader = partition.image.leader() != PartitionImage.NO_LEADER;
            boolean mayResize = hasLeader && !partition.image.reassigning();
            while (mayResize && partition.replicas.length > factor) {
                partition.remove(leastUseful(partition), MoveReason.REPLICATION_FACTOR);
            }
            int missing = factor - partition.replicas.length;
            for (var node : partition.replicas) {
                var reason = node.reasonToVacate(partition);
                if (reason != null) {
                    vacate(partition, node, reason);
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
        if (image.reassigning() && !state.mayRetarget(partition.id, image)) {
            return false;
        }
        for (var node : partition.replicas) {
            if (node.reasonToVacate(partition) != null) {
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
    private PlannedNode leastUseful(PlannedPartition partition) {
        return Arrays.stream(partition.replicas)
                .min(
                        Comparator.comparing((PlannedNode node) -> partition.isInSync(node))
                                .thenComparing(node -> !model.isImpaired(partition, node))
                                .thenComparing(node -> node.reasonToVacate(partition) == null)
                                .thenComparing(node -> !partition.usesRack(node.rack, node))
                                .thenComparing(partition::isLedBy)
                                .thenComparingInt(node -> -partition.topicReplicasOn(node))
                                .thenComparingLong(node -> -node.bytes))
                .orElseThrow();
    }

    private void grow(PlannedPartition partition, int count) {
        for (int i = 0; i < count; i++) {
            var target = bestTarget(partition, null, MoveReason.REPLICATION_FACTOR, _ -> true);
            if (target == null) {
                block(partition, NO_NODE, MoveReason.REPLICATION_FACTOR, noTarget(partition));
                return;
            }
            partition.add(target, MoveReason.REPLICATION_FACTOR);
        }
    }

    private void vacate(PlannedPartition partition, PlannedNode node, MoveReason reason) {
        if (partition.image.leader() == PartitionImage.NO_LEADER
                && !state.mayRecreate(partition.topic, partition.image)) {
            block(partition, node.id, reason, noLeader(partition));
            return;
        }
        if (reason == MoveReason.RESTORE && leadsFromLostDirectory(partition)) {
            block(
                    partition,
                    node.id,
                    reason,
                    "its leader, node %s, has it in a failed or stalled log directory; repair that disk"
                            .formatted(partition.image.leader()));
            return;
        }
        var drain = state.drains().get(node.id);
        var target =
                drain == null
                        ? null
                        : bestTarget(
                                partition, node, reason, other -> other.id == drain.replacement());
        if (target == null) {
            target = bestTarget(partition, node, reason, _ -> true);
            var better = drain == null || drain.force() ? null : keeperOfRacks(partition, node);
            if (target != null && better != null && !partition.keepsRacks(node, target)) {
                block(partition, node.id, reason, fewerRacks(better));
                return;
            }
        }
        boolean mayShrink = drain != null && (drain.force() || partition.topic.internal());
        if ((target == null || !partition.keepsRacks(node, target))
                && mayCopyAgain(partition, node)) {
            partition.remove(node, reason);
            node.reserve(partition.size);
        } else if (target != null) {
            partition.move(node, target, reason);
        } else if (mayShrink && partition.replicas.length > 1 && !hasCandidate(partition)) {
            partition.remove(node, reason);
        } else {
            block(partition, node.id, reason, noTarget(partition));
        }
    }

    private boolean leadsFromLostDirectory(PlannedPartition partition) {
        return model.nodes.stream()
                .anyMatch(node ->
                        node.id == partition.image.leader()
                                && node.lostReplicas.contains(partition.id));
    }

    /// Returns true if a replica in a failed directory can be removed and then added again, so that
    /// its node copies it into another directory.
    private boolean mayCopyAgain(PlannedPartition partition, PlannedNode node) {
        var image = partition.image;
        return node.receives
                && node.offlineReplicas.contains(partition.id)
                && !image.reassigning()
                && !partition.isInSync(node)
                && image.isr().size()
                        >= PartitionRules.of(partition.topic.name(), model.image).minIsr(image)
                && state.mayRegrow(partition.topic, image)
                && NodeLoad.hasSize(model.request.loads(), image)
                && node.hasSpaceFor(partition, MoveReason.RESTORE);
    }

    /// Returns a node that keeps the number of racks if it takes the in-sync replica of `leaving`,
    /// once it is healthy and has space, or null if there is none.
    private @Nullable PlannedNode keeperOfRacks(PlannedPartition partition, PlannedNode leaving) {
        if (!partition.isInSync(leaving) || !allBrokersHaveRacks) {
            return null;
        }
        return model.nodes.stream()
                .filter(node -> model.image.node(node.id) != null && node.vacatedFor == null)
                .filter(node -> node.space == null || node.capacityBytes > 0) // Not cordoned.
                .filter(node -> !partition.isOn(node) && partition.keepsRacks(leaving, node))
                .findFirst()
                .orElse(null);
    }

    private static String fewerRacks(PlannedNode unavailable) {
        return ("it would be in fewer racks, because node %s is offline, impaired or too full; repair"
                        + " that node, or name the receiver with 'moldau nodes replace'")
                .formatted(unavailable.id);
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
        if (!NodeLoad.hasSize(model.request.loads(), partition.image)) {
            return "its size is unknown, because the nodes %s do not report it; see their logs"
                    .formatted(partition.image.isr());
        }
        return receivers.stream().allMatch(partition::isOn)
                ? "the nodes that could take it are offline, impaired or cordoned; see 'moldau"
                        + " cluster health'"
                : noSpace("no node");
    }

    private String noSpace(String subject) {
        return ("%s has enough free disk space for it below the limit of %s%%; add nodes or disks,"
                        + " delete data, or raise balancer.disk.limit.percent")
                .formatted(subject, thresholds.diskLimitPercent());
    }

    private Optional<String> awaitedLog(PlannedPartition partition) {
        return AwaitedLog.describe(partition.topic.name(), partition.image, model.image);
    }

    private String noLeader(PlannedPartition partition) {
        var awaited = awaitedLog(partition);
        if (awaited.isPresent()) {
            return "it waits for " + awaited.get();
        }
        if (partition.image.needsUncleanElection()) {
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
                        partition.image.leader() == PartitionImage.NO_LEADER
                                && awaitedLog(partition).isEmpty()));
    }

    /// Spreads each partition over as many racks as possible, provided that every broker has one.
    void repairRacks() {
        if (!allBrokersHaveRacks) {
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
                                        MoveReason.RACK,
                                        other -> !partition.usesRack(other.rack, null))
                                : null;
                if (target != null) {
                    partition.move(node, target, MoveReason.RACK);
                }
            }
            if (repeatsRack(partition)
                    && receivers.stream().anyMatch(node -> !partition.usesRack(node.rack, null))) {
                block(partition, NO_NODE, MoveReason.RACK, noSpace("no node in another rack"));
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

    /// A node that has not reported has no known capacity, but may have bytes of running moves.
    boolean isFull(PlannedNode node) {
        return node.capacityBytes > 0
                && node.usedBytes > node.bytesAt(thresholds.diskLimitPercent());
    }

    private void relieve(PlannedNode node, PlannedPartition partition) {
        if (partition.movable && partition.isOn(node)) {
            var target =
                    bestTarget(
                            partition,
                            node,
                            MoveReason.DISK_FULL,
                            other -> partition.keepsRacks(node, other));
            if (target != null) {
                partition.move(node, target, MoveReason.DISK_FULL);
            }
        }
    }

    private static boolean hasMargin(PlannedNode node, PlannedPartition partition) {
        return node.hasSpaceFor(partition, MoveReason.BYTES);
    }

    /// Returns the best node for a new replica, or null if none can take it.
    ///
    /// @param leaving the replica that the new one replaces
    private @Nullable PlannedNode bestTarget(
            PlannedPartition partition,
            @Nullable PlannedNode leaving,
            MoveReason reason,
            Predicate<PlannedNode> filter) {
        if (!NodeLoad.hasSize(model.request.loads(), partition.image)) {
            return null;
        }
        var order =
                Comparator.comparing((PlannedNode node) -> partition.usesRack(node.rack, leaving))
                        .thenComparing(node -> !hasMargin(node, partition))
                        .thenComparingInt(partition::topicReplicasOn)
                        .thenComparingLong(node -> partition.weight > 0 ? node.weight : 0)
                        .thenComparingInt(node -> node.replicas);
        PlannedNode best = null;
        for (var node : receivers) {
            if (!partition.isOn(node)
                    && node.hasSpaceFor(partition, reason)
                    && filter.test(node)
                    && (best == null || order.compare(node, best) < 0)) {
                best = node;
            }
        }
        return best;
    }
}
