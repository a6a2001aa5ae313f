package io.moldau.metadata.link.command;

import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.Promotion;
import io.moldau.proto.link.ReportPromotion;
import java.util.HashMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// The state of a pair's forced promotion between the changes of the role; see `cut.proto`.
@NullMarked
final class PromotionDecisions {
    private static final int NAMED_TOPICS_MAX = 5;
    private static final int NAMED_PARTITIONS_MAX = 20;

    private PromotionDecisions() {}

    /// Describes the copy before the promotion changes it.
    static Promotion begin(Link link, PairChange change, ClusterImage image) {
        var promotion =
                Promotion.newBuilder()
                        .setTimeMs(change.getTimeMs())
                        .setCutTimeMs(link.getCut().getTimeMs())
                        .setKeepsRecords(change.getKeepsRecords())
                        .setIncompletePartitions(incompletePartitions(link, image))
                        .setHadCopies(!link.getPromoted())
                        .setFirstProducerId(image.parts().nextProducerId());
        for (var topic : image.links().topicsOf(link.getName())) {
            if (Links.isCopy(topic)) {
                long lag = topic.getProgressList().stream().mapToLong(Links::lagOf).sum();
                promotion.setUncopiedOffsets(promotion.getUncopiedOffsets() + lag);
                if (!topic.getFailure().isEmpty()) {
                    promotion.setFailedTopicCount(promotion.getFailedTopicCount() + 1);
                    if (promotion.getFailedTopicsCount() < NAMED_TOPICS_MAX) {
                        promotion.addFailedTopics(topic.getName());
                    }
                }
            }
        }
        return promotion.build();
    }

    /// Names the partitions from which a failback has removed unsaved records that are not copied
    /// again yet. Returns an empty string if there are none.
    static String incompletePartitions(Link link, ClusterImage image) {
        var names = new TreeSet<String>();
        for (var rewind : image.links().rewinds().all()) {
            var topic = LinkedTopicDecisions.find(rewind.getTopicId(), image);
            if (topic != null && rewind.getPairEpoch() == link.getPair().getOwn().getEpoch()) {
                var progress = Links.progressOf(topic, rewind.getPartition());
                if (Math.max(progress.getCopiedOffset(), progress.getStartOffset())
                        < rewind.getUnsavedEnd()) {
                    names.add(topic.getName() + "-" + rewind.getPartition());
                }
            }
        }
        var first = String.join(", ", names.stream().limit(NAMED_PARTITIONS_MAX).toList());
        return names.size() > NAMED_PARTITIONS_MAX
                ? first + " and " + (names.size() - NAMED_PARTITIONS_MAX) + " more"
                : first;
    }

    /// Lets the promotion end without the partitions that are not truncated yet.
    static Decision keepRecords(Link.Builder link, ClusterImage image) {
        link.getPromotionBuilder().setKeepsRecords(true);
        var rewinds = image.links().rewinds();
        for (var rewind : image.links().rewinds().all()) {
            if (RewindTable.isSaving(rewind)) {
                var cancelled = RewindDecisions.cancel(rewind.toBuilder(), image);
                rewinds = rewinds.with(cancelled.build());
            }
        }
        return put(image.links().with(link.build()).with(rewinds), image);
    }

    static Decision report(Link link, ReportPromotion command, ClusterImage image) {
        if (!Pairs.is(link, PairRole.PROMOTING)) {
            return invalid(image, "The role of the cluster has changed.");
        }
        var changed = new HashMap<String, LinkedTopic.Builder>();
        for (var entry : command.getEntriesList()) {
            var topic = LinkedTopicDecisions.find(entry.getTopicId(), image);
            int partition = entry.getPartition();
            if (topic != null
                    && Links.isCopy(topic)
                    && LinkedTopicDecisions.isCurrent(
                            topic, partition, entry.getLeaderEpoch(), image)) {
                update(changed.computeIfAbsent(topic.getName(), _ -> topic.toBuilder()), entry);
            }
        }
        var links = image.links();
        for (var topic : changed.values()) {
            links = links.with(topic.build());
        }
        return put(links, image);
    }

    /// The first plan stays, because a later scan may have seen the truncated log.
    private static void update(LinkedTopic.Builder topic, ReportPromotion.Entry entry) {
        int partition = entry.getPartition();
        var reported = entry.getPromotion();
        var planned = topic.getPartitionPromotionsMap().get(partition);
        if (planned != null
                && (!reported.getDone() || reported.getFromOffset() != planned.getFromOffset())) {
            return;
        }
        topic.putPartitionPromotions(partition, reported);
        if (reported.getTruncated() && partition < topic.getProgressCount()) {
            var progress = topic.getProgressBuilder(partition);
            progress.setCopiedOffset(
                    Math.min(progress.getCopiedOffset(), reported.getFromOffset()));
        }
    }

    /// Removes the transactional IDs that a fenced primary still has. Their producers may have been
    /// replaced in the other cluster. The outcomes and the pending markers stay.
    static ClusterImage withoutTransactionalIds(ClusterImage image) {
        var edit = new ImageEdit(image);
        image.transactions().all().forEach(edit::remove);
        return edit.build();
    }
}
