package io.moldau.broker.admin.report;

import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.PartitionOffset;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.GroupModel.ShareProgress;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetHistoryEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Removes the topics that a user may not describe from the records of a group.
public record GroupFilter(NameFilter names) {

    /// Returns a leader's report with the time of the commit, and with the visible errors.
    public GroupOffset offset(String group, GroupOffset reported, @Nullable Long committedAtMs) {
        return new GroupOffset(
                reported.topic(),
                reported.partition(),
                reported.offset(),
                reported.endOffset(),
                reported.lagRecords(),
                reported.lagSeconds(),
                committedAtMs,
                reported.share() == null ? null : shareProgress(group, reported.share()),
                reported.progress());
    }

    private ShareProgress shareProgress(String group, ShareProgress share) {
        var error = share.deadLetterError();
        return new ShareProgress(
                share.acquired(),
                share.awaitingRedelivery(),
                share.awaitingDeadLetter(),
                share.stalledMs(),
                share.oldestState(),
                share.oldestDeliveryCount(),
                share.oldestMember(),
                share.oldestRemainingMs(),
                error == null ? null : names.visibleDeadLetterError(group, error));
    }

    public Rebalance rebalance(Rebalance all) {
        return new Rebalance(
                all.node(),
                all.atMs(),
                all.epoch(),
                all.members(),
                all.pausedMs(),
                all.movedCount(),
                names.visiblePartitions(all.moved()),
                all.causes().stream().map(this::cause).toList(),
                all.moreCauses());
    }

    private RebalanceCause cause(RebalanceCause cause) {
        return new RebalanceCause(
                cause.type(),
                cause.member(),
                cause.client(),
                names.visibleReason(cause.reason()),
                cause.advice());
    }

    /// Also omits deleted topics.
    public List<OffsetSnapshot> history(List<OffsetHistoryEntry> entries, ClusterImage image) {
        var topics =
                names.describable(
                        ResourceType.TOPIC,
                        entries.stream()
                                .flatMap(entry -> entry.offsets().keySet().stream())
                                .map(partition -> image.topicName(partition.topicId()))
                                .filter(Objects::nonNull)
                                .toList());
        var snapshots = new ArrayList<OffsetSnapshot>();
        for (var entry : entries) {
            var offsets = new ArrayList<PartitionOffset>();
            entry.offsets()
                    .forEach((partition, offset) -> {
                        var topic = image.topicName(partition.topicId());
                        if (topic != null && topics.contains(topic)) {
                            offsets.add(new PartitionOffset(topic, partition.partition(), offset));
                        }
                    });
            offsets.sort(
                    Comparator.comparing(PartitionOffset::topic)
                            .thenComparingInt(PartitionOffset::partition));
            if (!offsets.isEmpty()) {
                snapshots.add(new OffsetSnapshot(entry.timestampMs(), offsets));
            }
        }
        return snapshots;
    }
}
