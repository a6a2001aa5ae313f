package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.Gaps;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The topics of a backup.
final class Selection {
    /// After so many failed attempts, a backup leaves out the partitions that it cannot read.
    private static final int FAILURES_BEFORE_GAPS = 5;

    /// The same if the previous backup had to leave out a partition.
    private static final int FAILURES_BEFORE_MORE_GAPS = 2;

    private Selection() {}

    /// Returns true if the attempt in progress, or the next one, completes what it can.
    static boolean acceptsGaps(ClusterImage image) {
        var earlier = image.backups().published();
        boolean hadGap =
                !earlier.isEmpty()
                        && earlier.getLast().getGapsList().stream()
                                .anyMatch(Gaps::isWholePartition);
        return image.backups().state().getRequest().getFailures()
                >= (hadGap ? FAILURES_BEFORE_MORE_GAPS : FAILURES_BEFORE_GAPS);
    }

    /// Returns the node that describes the partition in the attempt in progress.
    static int nodeOf(PartitionImage partition, ClusterImage image) {
        return partition.leader() == PartitionImage.NO_LEADER
                ? image.backups().state().getAttempt().getCoordinator()
                : partition.leader();
    }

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
        if (acceptsGaps(image)) {
            return null;
        }
        for (var topic : topics) {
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
