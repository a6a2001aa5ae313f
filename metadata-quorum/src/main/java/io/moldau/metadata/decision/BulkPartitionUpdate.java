package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies a change to all partitions that match a predicate. Unaffected topics and partitions stay
/// shared, so handling a node failure takes one pass over the partitions.
final class BulkPartitionUpdate {
    private final ClusterImage image;
    private final Predicate<PartitionImage> isAffected;
    private final Consumer<PartitionChange> change;

    private BulkPartitionUpdate(
            ClusterImage image,
            Predicate<PartitionImage> isAffected,
            Consumer<PartitionChange> change) {
        this.image = image;
        this.isAffected = isAffected;
        this.change = change;
    }

    static ClusterImage apply(
            ClusterImage image,
            Predicate<PartitionImage> isAffected,
            Consumer<PartitionChange> change) {
        var update = new BulkPartitionUpdate(image, isAffected, change);
        ImageEdit edit = null;
        for (var topic : image.topics()) {
            var changed = update.updateTopic(topic);
            if (changed != null) {
                edit = edit == null ? new ImageEdit(image) : edit;
                edit.put(changed);
            }
        }
        return edit == null ? image : edit.build();
    }

    /// Returns the updated topic, or `null` if it is unchanged.
    static @Nullable TopicImage apply(
            TopicImage topic,
            ClusterImage image,
            Predicate<PartitionImage> isAffected,
            Consumer<PartitionChange> change) {
        return new BulkPartitionUpdate(image, isAffected, change).updateTopic(topic);
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged partition is the same instance.
    private @Nullable TopicImage updateTopic(TopicImage topic) {
        List<PartitionImage> partitions = null;
        PartitionRules rules = null;
        for (int i = 0; i < topic.partitions().size(); i++) {
            var before = topic.partitions().get(i);
            if (!isAffected.test(before)) {
                continue;
            }
            rules = rules == null ? PartitionRules.of(topic.name(), image) : rules;
            var next = new PartitionChange(topic, i, before, rules);
            change.accept(next);
            var after = next.build();
            if (after != before) {
                partitions = partitions == null ? new ArrayList<>(topic.partitions()) : partitions;
                partitions.set(i, after);
            }
        }
        return partitions == null
                ? null
                : new TopicImage(topic.id(), topic.name(), List.copyOf(partitions));
    }
}
