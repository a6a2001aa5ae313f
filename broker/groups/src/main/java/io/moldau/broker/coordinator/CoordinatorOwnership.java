package io.moldau.broker.coordinator;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Determines which groups this node coordinates, from the latest metadata image that it has
/// applied.
///
/// A new coordinator needs no further synchronization. Every command that was acknowledged to the
/// previous coordinator precedes the leader change in the metadata log, so a node that sees the
/// change has applied all of them. Later commands of the previous coordinator are rejected because
/// they carry a stale epoch.
///
/// The result is wrong only on a deposed coordinator that has not applied the leader change yet;
/// see [#stillOwns].
public final class CoordinatorOwnership {
    public static final int NOT_OWNED = -1;

    private final String topic;
    private final int nodeId;
    private final MetadataStore store;

    /// False until this incarnation of the node is registered. Before that, the image describes the
    /// previous incarnation.
    private volatile boolean open;

    private volatile boolean closed;

    private CoordinatorOwnership(String topic, int nodeId, MetadataStore store) {
        this.topic = topic;
        this.nodeId = nodeId;
        this.store = store;
    }

    public static CoordinatorOwnership ofGroups(int nodeId, MetadataStore store) {
        return new CoordinatorOwnership(Topic.GROUP_METADATA_TOPIC_NAME, nodeId, store);
    }

    /// Enables ownership. Until this is called, the node coordinates no id.
    public void open() {
        open = true;
    }

    /// Ends ownership permanently. An entry that is unloaded with commands in flight must not be
    /// loaded again in the same epoch, because the store would lack their changes.
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /// Returns the epoch in which this node coordinates `id`, or [#NOT_OWNED].
    public int epochOf(String id) {
        if (!open || closed) {
            return NOT_OWNED;
        }
        return CoordinatorPartition.inTopic(topic, id, store.image())
                .filter(coordinator -> coordinator.node() == nodeId)
                .map(CoordinatorPartition::epoch)
                .orElse(NOT_OWNED);
    }

    public boolean owns(String id) {
        return epochOf(id) != NOT_OWNED;
    }

    /// Checks, after a metadata read barrier, that this node still coordinates `id` in that epoch.
    /// Completes with false if the barrier fails.
    CompletableFuture<Boolean> stillOwns(String id, int epoch) {
        return store.barrier().handle((_, failure) -> failure == null && epochOf(id) == epoch);
    }

    /// Returns true if this node's coordinator partitions or their epochs differ between the two
    /// images.
    public boolean changed(ClusterImage before, ClusterImage after) {
        var topicBefore = before.topic(topic);
        var topicAfter = after.topic(topic);
        int count = Math.max(partitionCount(topicBefore), partitionCount(topicAfter));
        for (int i = 0; i < count; i++) {
            if (ownedEpoch(topicBefore, i) != ownedEpoch(topicAfter, i)) {
                return true;
            }
        }
        return partitionCount(topicBefore) != partitionCount(topicAfter);
    }

    private static int partitionCount(@Nullable TopicImage topic) {
        return topic == null ? 0 : topic.partitions().size();
    }

    private int ownedEpoch(@Nullable TopicImage topic, int index) {
        PartitionImage partition =
                topic != null && index < partitionCount(topic)
                        ? topic.partitions().get(index)
                        : null;
        return partition != null && partition.leader() == nodeId
                ? partition.leaderEpoch()
                : NOT_OWNED;
    }
}
