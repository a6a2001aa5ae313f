package io.moldau.broker.backup.create;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The topics of a backup.
final class Selection {
    private Selection() {}

    /// Returns the topics that the request in progress selects, sorted by name.
    static List<TopicImage> topicsOf(ClusterImage image) {
        var names = Set.copyOf(image.backups().state().getRequest().getTopicsList());
        return image.topics().stream()
                .filter(topic ->
                        !topic.internal() && (names.isEmpty() || names.contains(topic.name())))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /// Returns why the request in progress cannot be backed up now, or null if it can.
    static @Nullable String obstacle(ClusterImage image) {
        var state = image.backups().state();
        var topics = topicsOf(image);
        if (!state.getRequest().getScheduled()
                && topics.size() < state.getRequest().getTopicsCount()) {
            return "One of the selected topics was deleted.";
        }
        for (var topic : topics) {
            if (state.getInheritancesList().stream()
                    .anyMatch(each -> each.getTopicId().equals(topic.id().toString()))) {
                return "The tiered records of %s are still being copied from the backup that was restored. Try again when 'moldau backup list' no longer shows that."
                        .formatted(topic.name());
            }
            for (int i = 0; i < topic.partitions().size(); i++) {
                if (topic.partitions().get(i).leader() == PartitionImage.NO_LEADER) {
                    return "%s-%s has no leader. See 'moldau cluster health', or select other topics."
                            .formatted(topic.name(), i);
                }
            }
        }
        return null;
    }
}
