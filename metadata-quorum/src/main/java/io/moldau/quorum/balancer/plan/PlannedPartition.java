package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition as it will be after its running move and those planned so far. Its changes update
/// the totals of the nodes.
final class PlannedPartition {
    private static final PlannedNode[] NO_REPLICAS = {};

    final TopicImage topic;
    final PartitionId id;
    final PartitionImage image;
    final long size;

    /// The size, or 0 if it is too small to matter for an even distribution of bytes.
    final long weight;

    /// The topic's counts by node index; null for a topic with one partition.
    private final @Nullable TopicCounts counts;

    /// The preferred leader comes first.
    PlannedNode[] replicas = NO_REPLICAS;

    /// Whether the partition may be changed for a reason that no operator has requested.
    boolean movable;

    /// Whether it may also be changed for an even load, and copied for it.
    boolean mayChangeLeader;

    boolean mayCopy;

    /// The most urgent reason for a planned change; null if there is none.
    @Nullable MoveReason reason;

    static final class TopicCounts {
        private final int[] replicas;
        private final int[] leaders;

        TopicCounts(int nodes) {
            replicas = new int[nodes];
            leaders = new int[nodes];
        }
    }

    PlannedPartition(
            TopicImage topic,
            PartitionId id,
            long size,
            long weight,
            @Nullable TopicCounts counts) {
        this.topic = topic;
        this.id = id;
        this.image = topic.partitions().get(id.partition());
        this.size = size;
        this.weight = weight;
        this.counts = counts;
    }

    boolean isOn(PlannedNode node) {
        for (var replica : replicas) {
            if (replica.index == node.index) {
                return true;
            }
        }
        return false;
    }

    boolean isLedBy(PlannedNode node) {
        return replicas[0].index == node.index;
    }

    boolean isInSync(PlannedNode node) {
        return image.isr().contains(node.id);
    }

    /// Returns true if a replica other than `except` is in the rack.
    boolean usesRack(int rack, @Nullable PlannedNode except) {
        for (var replica : replicas) {
            if (replica.rack == rack && (except == null || replica.index != except.index)) {
                return true;
            }
        }
        return false;
    }

    /// Returns true if the move does not reduce the number of racks.
    boolean keepsRacks(PlannedNode from, PlannedNode to) {
        return !usesRack(to.rack, from) || usesRack(from.rack, from);
    }

    int topicReplicasOn(PlannedNode node) {
        return counts == null ? (isOn(node) ? 1 : 0) : counts.replicas[node.index];
    }

    int topicLeadersOn(PlannedNode node) {
        return counts == null ? (isLedBy(node) ? 1 : 0) : counts.leaders[node.index];
    }

    List<Integer> replicaIds() {
        var ids = new Integer[replicas.length];
        Arrays.setAll(ids, i -> replicas[i].id);
        return List.of(ids);
    }

    /// Gives `to` the position of `from`, and so its leadership.
    void move(PlannedNode from, PlannedNode to, MoveReason why) {
        var changed = Arrays.asList(replicas.clone());
        changed.set(changed.indexOf(from), to);
        change(changed, why);
        onAdded(to);
        from.usedBytes -= size;
    }

    void add(PlannedNode node, MoveReason why) {
        var changed = new ArrayList<>(List.of(replicas));
        changed.add(node);
        change(changed, why);
        onAdded(node);
    }

    void remove(PlannedNode node, MoveReason why) {
        var changed = new ArrayList<>(List.of(replicas));
        changed.remove(node);
        change(changed, why);
        node.usedBytes -= size;
    }

    void makeLeader(PlannedNode node) {
        var changed = new ArrayList<>(List.of(replicas));
        changed.remove(node);
        changed.addFirst(node);
        change(changed, MoveReason.LEADERS);
    }

    private void onAdded(PlannedNode node) {
        node.usedBytes += size;
        node.reserve(size);
        if (movable) {
            node.partitions.add(this);
        }
    }

    private void change(List<PlannedNode> changed, MoveReason why) {
        assign(changed.toArray(NO_REPLICAS));
        reason = reason == null || why.compareTo(reason) < 0 ? why : reason;
        if (!why.isForEvenLoad()) {
            movable = false;
            mayChangeLeader = false;
            mayCopy = false;
        }
    }

    void assign(PlannedNode[] nodes) {
        count(-1);
        replicas = nodes;
        count(1);
    }

    private void count(int sign) {
        for (int i = 0; i < replicas.length; i++) {
            var node = replicas[i];
            int leads = i == 0 ? sign : 0;
            node.replicas += sign;
            node.leaders += leads;
            node.bytes += sign * size;
            node.weight += sign * weight;
            node.weightedReplicas += weight > 0 ? sign : 0;
            if (counts != null) {
                counts.replicas[node.index] += sign;
                counts.leaders[node.index] += leads;
            }
        }
    }
}
