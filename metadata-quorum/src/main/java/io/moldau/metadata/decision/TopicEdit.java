package io.moldau.metadata.decision;

import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accumulates changes to the partitions of one topic, copying the partition list on the first
/// change.
public final class TopicEdit {
    private final TopicImage before;
    private @Nullable List<PartitionImage> partitions;

    public TopicEdit(TopicImage before) {
        this.before = before;
    }

    public PartitionImage get(int partition) {
        return (partitions == null ? before.partitions() : partitions).get(partition);
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged partition is the same instance.
    public TopicEdit set(int partition, PartitionImage image) {
        if (get(partition) != image) {
            partitions = partitions == null ? new ArrayList<>(before.partitions()) : partitions;
            partitions.set(partition, image);
        }
        return this;
    }

    boolean isChanged() {
        return partitions != null;
    }

    public TopicImage build() {
        return partitions == null
                ? before
                : new TopicImage(before.id(), before.name(), List.copyOf(partitions));
    }
}
