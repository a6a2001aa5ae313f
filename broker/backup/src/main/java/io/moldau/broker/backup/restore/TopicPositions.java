package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.proto.backup.OffsetRange;
import io.moldau.proto.backup.RestoredTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// The positions that the groups of a backup get in a single topic that is restored under its name.
///
/// They refer to the topic's new ID, and lie within its restored records. A group would skip new
/// records from a later position, and be reset to the end from an earlier one.
@NullMarked
record TopicPositions(StoredBackup backup, RestoredTopic topic) {
    boolean isEmpty() {
        return offsets().isEmpty() && shareGroups().isEmpty();
    }

    /// Returns the committed offsets by group and partition, including the expired ones.
    SortedMap<String, SortedMap<Integer, OffsetAndMetadata>> offsets() {
        var stored = backup.metadata().offsets().withExpired();
        var offsets = new TreeMap<String, SortedMap<Integer, OffsetAndMetadata>>();
        for (var group : stored.groups()) {
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                var old = stored.get(group, topic.getName(), i);
                if (old != null) {
                    offsets.computeIfAbsent(group, _ -> new TreeMap<>())
                            .put(i, within(topic.getPartitions(i).getRecords(), old));
                }
            }
        }
        return offsets;
    }

    /// No link copies the new topic, so no offset counts as copied.
    private OffsetAndMetadata within(OffsetRange records, OffsetAndMetadata old) {
        // A negative offset means that the group has none.
        long offset = old.offset() < 0 ? old.offset() : within(records, old.offset());
        return new OffsetAndMetadata(
                offset,
                offset == old.offset() ? old.leaderEpoch() : -1,
                old.metadata(),
                old.commitTimestampMs(),
                old.isExpired() ? OffsetAndMetadata.EXPIRED : -1,
                Uuid.fromString(topic.getTopicId()));
    }

    private static long within(OffsetRange records, long offset) {
        return Math.clamp(offset, records.getStartOffset(), records.getEndOffset());
    }

    /// Returns the share groups that have a position, without members and other topics.
    List<ShareGroupImage> shareGroups() {
        var sourceId = Uuid.fromString(topic.getSourceTopicId());
        var topicId = Uuid.fromString(topic.getTopicId());
        var groups = new ArrayList<ShareGroupImage>();
        for (var old : new TreeMap<>(backup.metadata().image().shareGroups().groups()).values()) {
            var group = ShareGroupImage.empty(old.groupId());
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                var state = old.partitions(sourceId).get(i);
                if (state != null && state.hasStartOffset()) {
                    group =
                            group.with(
                                    topicId, i, within(topic.getPartitions(i).getRecords(), state));
                }
            }
            if (group.partitionCount() > 0) {
                groups.add(group);
            }
        }
        return groups;
    }

    private static SharePartitionImage within(OffsetRange records, SharePartitionImage old) {
        var ranges = new ArrayList<Range>();
        long start = old.startOffset();
        for (var range : old.ranges()) {
            long length = within(records, start + range.length()) - within(records, start);
            if (length > 0) {
                ranges.add(new Range(length, range.state(), range.deliveryCount()));
            }
            start += range.length();
        }
        return new SharePartitionImage(
                old.stateEpoch(),
                SharePartitionImage.NO_LEADER_EPOCH,
                within(records, old.startOffset()),
                List.copyOf(ranges));
    }
}
