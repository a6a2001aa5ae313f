package io.moldau.chaos.sim.controller;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.metadata.BalancerCommand.Move;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.balancer.NodeLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks that one balancer starts no copy that takes a disk over the limit, together with the
/// copies in progress. It uses the reports that the balancer has received, because producers may
/// fill a disk at any time after a report.
final class DiskLimitChecker {
    private final int limitPercent;
    private final Map<Integer, NodeLoad> loads = new HashMap<>();

    DiskLimitChecker(int limitPercent) {
        this.limitPercent = limitPercent;
    }

    void onReported(int nodeId, @Nullable NodeLoad load) {
        loads.compute(nodeId, (_, _) -> load);
    }

    void onTick(ClusterImage image) {
        loads.keySet().removeIf(id -> image.node(id) == null || image.node(id).fenced());
    }

    /// @param image the image from which the moves were planned
    void onSubmitted(List<Move> moves, ClusterImage image) {
        var expected = new HashMap<Integer, Long>();
        for (var topic : image.topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                for (int nodeId : topic.partitions().get(i).addingReplicas()) {
                    long bytes = remainingBytes(nodeId, new PartitionId(topic.id(), i));
                    expected.merge(nodeId, bytes, Long::sum);
                }
            }
        }
        for (var move : moves) {
            var topic = Objects.requireNonNull(image.topic(move.id().topicId()));
            var replicas = topic.partitions().get(move.id().partition()).replicas();
            for (int nodeId : move.target()) {
                var load = loads.get(nodeId);
                long bytes = remainingBytes(nodeId, move.id());
                if (!replicas.contains(nodeId) && load != null && bytes > 0) {
                    long used = load.capacityBytes() - load.freeBytes();
                    long after = used + expected.merge(nodeId, bytes, Long::sum);
                    require(
                            100 * after <= limitPercent * load.capacityBytes(),
                            "%s fills the disk of node %s from %s to %s of %s bytes, over the limit of %s%%",
                            move,
                            nodeId,
                            used,
                            after,
                            load.capacityBytes(),
                            limitPercent);
                }
            }
        }
    }

    private long remainingBytes(int nodeId, PartitionId id) {
        long size = loads.keySet().stream().mapToLong(other -> sizeOn(other, id)).max().orElse(0);
        return size - sizeOn(nodeId, id);
    }

    private long sizeOn(int nodeId, PartitionId id) {
        var load = loads.get(nodeId);
        return load == null ? 0 : load.sizes().getOrDefault(id, 0L);
    }
}
