package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Lowers the offsets of groups and share groups that are beyond the end of a partition after a
/// [ClusterRecovery]. The partition assigns those offsets again, so the group would skip new
/// records.
@NullMarked
public final class OffsetRecovery {
    /// The logs of the recovering node.
    public interface LocalLogs {
        /// Returns the lower of `limit` and the log end offset, or empty if that is unknown.
        OptionalLong endOffset(TopicImage topic, int partition, long limit);
    }

    /// @param offset the committed offset, or the offset after those that a share group has
    ///   delivered
    /// @param newOffset equal to `offset` if it is not lowered
    public record GroupOffset(
            String group, TopicPartition partition, long offset, long newOffset) {}

    /// @param image the recovered image with the lowered share groups
    /// @param commits the commands that lower the offsets of the other groups
    /// @param unchecked the offsets of partitions whose end this node cannot see, although they may
    ///   have lost records
    public record Result(
            ClusterImage image,
            List<CommitOffsets> commits,
            List<GroupOffset> lowered,
            List<GroupOffset> unchecked) {}

    private static final Comparator<GroupOffset> ORDER =
            Comparator.comparing(GroupOffset::group)
                    .thenComparing(each -> each.partition().topic())
                    .thenComparingInt(each -> each.partition().partition());

    private final ClusterImage image;
    private final int nodeId;
    private final Set<Integer> rejoining;
    private final Set<TopicPartition> outOfSync = new HashSet<>();
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Set<TopicPartition> unknown = new HashSet<>();
    private final List<GroupOffset> lowered = new ArrayList<>();
    private final List<GroupOffset> unchecked = new ArrayList<>();

    private OffsetRecovery(ClusterRecovery.Result recovered, int nodeId, Set<Integer> rejoining) {
        this.image = recovered.image();
        this.nodeId = nodeId;
        this.rejoining = rejoining;
        recovered
                .risks()
                .forEach(risk -> outOfSync.add(new TopicPartition(risk.topic(), risk.partition())));
    }

    /// @param rejoining the other nodes that still have their records
    public static Result recover(
            ClusterRecovery.Result recovered,
            CommittedOffsets committedOffsets,
            int nodeId,
            Set<Integer> rejoining,
            LocalLogs logs) {
        var offsets = committedOffsets.withExpired();
        var recovery = new OffsetRecovery(recovered, nodeId, rejoining);
        recovery.highestOffsets(offsets)
                .forEach((partition, highest) -> recovery.findEnd(partition, highest, logs));
        var commits = new ArrayList<CommitOffsets>();
        for (var group : offsets.groups()) {
            offsets.all(group)
                    .forEach((partition, committed) -> {
                        long offset = recovery.lower(group, partition, committed.offset());
                        if (offset < committed.offset()) {
                            commits.add(commitOf(group, partition, committed, offset));
                        }
                    });
        }
        var shareGroups = recovery.image.parts().shareGroups();
        for (var group : shareGroups.groups().values()) {
            shareGroups = shareGroups.with(recovery.lower(group));
        }
        return new Result(
                new ImageEdit(recovery.image).shareGroups(shareGroups).build(),
                List.copyOf(commits),
                recovery.lowered.stream().sorted(ORDER).toList(),
                recovery.unchecked.stream().sorted(ORDER).toList());
    }

    private Map<TopicPartition, Long> highestOffsets(CommittedOffsets offsets) {
        var highest = new HashMap<TopicPartition, Long>();
        for (var group : offsets.groups()) {
            offsets.forEach(
                    group,
                    (topic, partition, offset) ->
                            highest.merge(new TopicPartition(topic, partition), offset, Math::max));
        }
        for (var group : image.parts().shareGroups().groups().values()) {
            statesOf(group)
                    .forEach((partition, state) ->
                            highest.merge(partition, endOf(state), Math::max));
        }
        return highest;
    }

    /// Omits the topics in the trash.
    private Map<TopicPartition, SharePartitionImage> statesOf(ShareGroupImage group) {
        var states = new HashMap<TopicPartition, SharePartitionImage>();
        for (var topicId : group.topics().keySet()) {
            var topic = image.topic(topicId);
            if (topic != null) {
                group.partitions(topicId)
                        .forEach((index, state) ->
                                states.put(new TopicPartition(topic.name(), index), state));
            }
        }
        return states;
    }

    /// The ELR has the replicas that can be elected. A tiered partition continues at least at the
    /// end of its remote log.
    private void findEnd(TopicPartition name, long highest, LocalLogs logs) {
        var topic = image.topic(name.topic());
        if (topic == null || topic.internal() || !topic.hasPartition(name.partition())) {
            return;
        }
        var candidates = topic.partitions().get(name.partition()).elr();
        boolean mayLeadElsewhere = !Collections.disjoint(candidates, rejoining);
        var end = mayLeadElsewhere ? OptionalLong.empty() : OptionalLong.of(0);
        if (candidates.contains(nodeId)) {
            end = logs.endOffset(topic, name.partition(), highest);
        }
        if (outOfSync.contains(name) && (mayLeadElsewhere || end.isEmpty())) {
            unknown.add(name);
        }
        var remote = image.tieredLogs().log(topic.id(), name.partition());
        end.ifPresent(local ->
                ends.put(name, remote == null ? local : Math.max(local, remote.getEndOffset())));
    }

    private long lower(String group, TopicPartition partition, long offset) {
        var result =
                new GroupOffset(
                        group,
                        partition,
                        offset,
                        Math.min(offset, ends.getOrDefault(partition, offset)));
        if (result.newOffset() < offset) {
            lowered.add(result);
        }
        if (unknown.contains(partition) && result.newOffset() > 0) {
            unchecked.add(result);
        }
        return result.newOffset();
    }

    /// The commit has no leader epoch, because the record that the old one described is lost.
    private static CommitOffsets commitOf(
            String group, TopicPartition partition, OffsetAndMetadata before, long offset) {
        var commit = new PartitionCommit(partition.partition(), offset, -1, before.metadata());
        return new CommitOffsets(
                group,
                before.commitTimestampMs(),
                before.expireTimestampMs(),
                List.of(new TopicCommits(before.topicId(), partition.topic(), List.of(commit))),
                -1);
    }

    private ShareGroupImage lower(ShareGroupImage group) {
        var result = group;
        for (var entry : statesOf(group).entrySet()) {
            var partition = entry.getKey();
            var topic = image.topic(partition.topic());
            long end = lower(group.groupId(), partition, endOf(entry.getValue()));
            if (topic != null && end < endOf(entry.getValue())) {
                result =
                        result.with(
                                topic.id(), partition.partition(), cutAt(end, entry.getValue()));
            }
        }
        return result;
    }

    private static long endOf(SharePartitionImage state) {
        return state.startOffset() + state.ranges().stream().mapToLong(Range::length).sum();
    }

    private static SharePartitionImage cutAt(long end, SharePartitionImage state) {
        var ranges = new ArrayList<Range>();
        long next = state.startOffset();
        for (var range : state.ranges()) {
            if (next < end) {
                ranges.add(
                        new Range(
                                Math.min(range.length(), end - next),
                                range.state(),
                                range.deliveryCount()));
            }
            next += range.length();
        }
        return new SharePartitionImage(
                state.stateEpoch(),
                state.leaderEpoch(),
                Math.min(state.startOffset(), end),
                List.copyOf(ranges));
    }
}
