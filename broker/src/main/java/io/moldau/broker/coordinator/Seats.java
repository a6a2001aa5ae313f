package io.moldau.broker.coordinator;

import io.moldau.metadata.ClusterImage;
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
/// see [#stillHolds].
public final class Seats {
    public static final int NOT_HERE = -1;

    private final String topic;
    private final int self;
    private final MetadataStore store;

    /// False until this incarnation of the node is registered. Before that, the image describes the
    /// previous incarnation.
    private volatile boolean open;

    private Seats(String topic, int self, MetadataStore store) {
        this.topic = topic;
        this.self = self;
        this.store = store;
    }

    public static Seats ofGroups(int self, MetadataStore store) {
        return new Seats(Topic.GROUP_METADATA_TOPIC_NAME, self, store);
    }

    /// Enables ownership. Until this is called, the node coordinates no id.
    public void open() {
        open = true;
    }

    /// Returns the epoch in which this node coordinates `id`, or [#NOT_HERE].
    public int epochOf(String id) {
        if (!open) {
            return NOT_HERE;
        }
        return CoordinatorSeat.in(topic, id, store.image())
                .filter(seat -> seat.node() == self)
                .map(CoordinatorSeat::epoch)
                .orElse(NOT_HERE);
    }

    public boolean isHere(String id) {
        return epochOf(id) != NOT_HERE;
    }

    /// Checks, after a metadata read barrier, that this node still coordinates `id` in that epoch.
    /// Completes with false if the barrier fails.
    CompletableFuture<Boolean> stillHolds(String id, int epoch) {
        return store.barrier().handle((_, unknown) -> unknown == null && epochOf(id) == epoch);
    }

    /// Returns true if this node's coordinator partitions or their epochs differ between the two
    /// images.
    public boolean changed(ClusterImage before, ClusterImage after) {
        var old = before.topic(topic);
        var now = after.topic(topic);
        int count = Math.max(count(old), count(now));
        for (int i = 0; i < count; i++) {
            if (heldEpoch(old, i) != heldEpoch(now, i)) {
                return true;
            }
        }
        return count(old) != count(now);
    }

    private static int count(@Nullable TopicImage topic) {
        return topic == null ? 0 : topic.partitions().size();
    }

    private int heldEpoch(@Nullable TopicImage topic, int index) {
        PartitionImage partition =
                topic != null && index < count(topic) ? topic.partitions().get(index) : null;
        return partition != null && partition.leader() == self ? partition.leaderEpoch() : NOT_HERE;
    }
}
