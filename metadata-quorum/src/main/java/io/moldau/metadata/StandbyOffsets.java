package io.moldau.metadata;

import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PairRole;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Changes the [OffsetTable] of a pair's cluster for the commands of its link.
@NullMarked
public final class StandbyOffsets {
    private StandbyOffsets() {}

    /// Applies an accepted command, which has changed the image `before` to `after`. Returns the
    /// image with the share partitions that had to be lowered.
    public static ClusterImage apply(
            LinkChange change, ClusterImage before, ClusterImage after, OffsetTable table) {
        var link = before.links().link(change.getLink());
        if (link == null || !link.hasPair()) {
            return after;
        }
        if (change.getStoreCut().hasCut()) {
            if (change.getStoreCut().getIndex() > 0) {
                link.getStagedCutList().forEach(part -> replace(part, before, table));
            }
            replace(change.getStoreCut().getPart(), before, table);
        } else if (!isPrimary(link) && isPrimary(after.links().link(change.getLink()))) {
            renew(change.getPair().getTimeMs(), table);
        }
        var image = after;
        if (change.hasRaiseLeaderEpoch()) {
            var raise = change.getRaiseLeaderEpoch();
            image = lowerOwn(raise.getTopicId(), raise.getPartition(), before, image, table);
        }
        for (var entry : change.getReportPromotion().getEntriesList()) {
            image = lowerOwn(entry.getTopicId(), entry.getPartition(), before, image, table);
        }
        return image;
    }

    /// Limits the positions of a former primary to its own records, when their end is first known.
    /// A failback may have removed some, and a promotion before the next cut would skip others.
    private static ClusterImage lowerOwn(
            String topicId,
            int partition,
            ClusterImage before,
            ClusterImage after,
            OffsetTable table) {
        var id = new PartitionId(Uuid.fromString(topicId), partition);
        var name = before.topicName(id.topicId());
        var earlier = name == null ? null : before.links().topic(name);
        var topic = name == null ? null : after.links().topic(name);
        if (earlier == null || topic == null || !Cuts.isAtLogEnd(earlier, partition)) {
            return after;
        }
        var promotion = topic.getPartitionPromotionsMap().get(partition);
        long end =
                promotion == null
                        ? Cuts.of(topic, partition).getOffset()
                        : promotion.getFromOffset();
        return end < 0 ? after : OffsetsBeyondLog.lowerTo(end, id, table, after);
    }

    private static boolean isPrimary(@Nullable Link link) {
        return link != null && Pairs.is(link, PairRole.PRIMARY);
    }

    private static void replace(CutPart part, ClusterImage image, OffsetTable table) {
        for (var changes : part.getOffsetsList()) {
            var topic = image.topic(Uuid.fromString(changes.getTopicId()));
            if (topic == null) {
                continue;
            }
            var group = changes.getGroup();
            changes.getDeletedPartitionsList()
                    .forEach(partition -> table.remove(group, topic.name(), partition));
            for (var each : changes.getOffsetsList()) {
                var offset =
                        new OffsetAndMetadata(
                                each.getOffset(),
                                each.getLeaderEpoch(),
                                each.getMetadata(),
                                each.getCommitMs(),
                                each.getExpired()
                                        ? OffsetAndMetadata.EXPIRED
                                        : OffsetAndMetadata.COPIED,
                                topic.id());
                if (topic.hasPartition(each.getPartition())) {
                    var rows = CommittedOffsetRows.of(each.getPartition(), offset);
                    table.restore(group, topic.name(), topic.id(), rows);
                }
            }
        }
    }

    /// Restarts the retention period. The groups had no members here, and an unchanged offset is
    /// not copied again. The offsets are no longer copies, so an election may lower them.
    private static void renew(long timeMs, OffsetTable table) {
        for (var group : List.copyOf(table.groups())) {
            table.all(group)
                    .forEach((name, old) -> {
                        var offset =
                                new OffsetAndMetadata(
                                        old.offset(),
                                        old.leaderEpoch(),
                                        old.metadata(),
                                        timeMs,
                                        -1,
                                        old.topicId());
                        var rows = CommittedOffsetRows.of(name.partition(), offset);
                        table.restore(group, name.topic(), old.topicId(), rows);
                    });
        }
    }
}
