package io.moldau.metadata;

import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.SavedRecords;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// A link as operators see it. A stored progress stays as it is when nobody reports, so this class
/// decides whether it is still `known`.
///
/// @param nowMs the wall-clock time
@NullMarked
public record LinkDisplay(Link stored, ClusterImage image, long nowMs) {
    private static final int PROBLEMS_MAX = 20;

    /// Returns the link without its credentials and its large fields.
    public Link link() {
        var shown = stored.toBuilder().clearCopies().clearStagedCut();
        if (shown.hasCut()) {
            shown.getCutBuilder().clearProducers();
        }
        if (shown.hasPair()) {
            shown.setSaved(saved());
        }
        if (shown.getPair().getFailback().hasPlan()) {
            // Its items need more than Describe on the cluster, so only `link failback` has them.
            var plan = shown.getPairBuilder().getFailbackBuilder().getPlanBuilder();
            plan.clearPartitions().clearReplaced();
        }
        shown.getSettingsBuilder().clearClientConfig();
        return shown.build();
    }

    private SavedRecords saved() {
        long count = 0;
        var problems = new TreeSet<String>();
        for (var rewind : image.links().rewinds().all()) {
            if (rewind.getPairEpoch() == stored.getPair().getOwn().getEpoch()) {
                count += RewindTable.savedRecords(rewind);
            }
            var topic = image.topicName(Uuid.fromString(rewind.getTopicId()));
            if (topic != null) {
                problems.addAll(RewindTable.problems(rewind, topic));
            }
        }
        return SavedRecords.newBuilder()
                .setCount(count)
                .addAllProblems(problems.stream().limit(PROBLEMS_MAX).toList())
                .build();
    }

    /// Returns the topics by name, with a progress for each partition.
    public List<LinkedTopic> topics() {
        return image.links().topicsOf(stored.getName()).stream().map(this::shown).toList();
    }

    private LinkedTopic shown(LinkedTopic linked) {
        var topic = image.topic(linked.getName());
        if (topic == null || linked.getState() == LinkedTopic.State.DELETED) {
            return linked;
        }
        var shown = linked.toBuilder().clearProgress();
        for (int i = 0; i < topic.partitions().size(); i++) {
            var partition = topic.partitions().get(i);
            var progress = Links.progressOf(linked, i);
            var changed = progress.toBuilder();
            if (Links.isCopy(linked) || Links.isReversed(linked)) {
                changed.setKnown(progress.getKnown() && isCurrent(linked, partition, progress));
            }
            if (!Pairs.mayCopy(stored)) {
                changed.clearProblem(); // It is from an earlier role.
            } else if (Links.isActive(linked) && partition.leader() == PartitionImage.NO_LEADER) {
                changed.setProblem("the partition has no leader in this cluster");
            }
            shown.addProgress(changed);
        }
        return shown.build();
    }

    private boolean isCurrent(LinkedTopic topic, PartitionImage partition, Progress progress) {
        if (!Links.isActive(topic)
                || !Pairs.mayCopy(stored)
                || partition.leader() == PartitionImage.NO_LEADER) {
            return false;
        }
        if (!image.supports(FeatureLevel.STANDBY_PAIRS)) {
            return progress.getProblem().isEmpty();
        }
        return !progress.getOutdated()
                && progress.getLeaderEpoch() == partition.leaderEpoch()
                && nowMs < stored.getReportsValidUntilMsOrDefault(partition.leader(), 0);
    }

    @Override
    public String toString() {
        return "link " + stored.getName(); // The stored link has credentials.
    }
}
