package io.moldau.broker.coordinator;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Which groups this node coordinates, by the newest image that it has applied.
///
/// That image needs no other proof. Whatever a former coordinator was told to be durable was
/// decided before the change of the leader that made it a former one, so who sees that change has
/// applied it all; and what it sends afterwards is refused, since it carries the epoch before.
///
/// Only who has been succeeded and has not heard of it is wrong: see [#stillHolds].
public final class Seats {
    public static final int NOT_HERE = -1;

    private final String topic;
    private final int self;
    private final MetadataStore store;

    /// False until this life of the node is registered: before, the image tells of the last one.
    private volatile boolean open;

    private Seats(String topic, int self, MetadataStore store) {
        this.topic = topic;
        this.self = self;
        this.store = store;
    }

    public static Seats ofGroups(int self, MetadataStore store) {
        return new Seats(Topic.GROUP_METADATA_TOPIC_NAME, self, store);
    }

    /// Until this is called, everything is coordinated elsewhere.
    public void open() {
        open = true;
    }

    /// The epoch in which this node coordinates `id`, or [#NOT_HERE].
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

    /// Completes with whether the node coordinates `id` in that epoch, once it knows all that was
    /// acknowledged to anyone; with false where it cannot learn that.
    CompletableFuture<Boolean> stillHolds(String id, int epoch) {
        return store.barrier().handle((_, unknown) -> unknown == null && epochOf(id) == epoch);
    }

    /// True if seats have come here or left between the two images.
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
