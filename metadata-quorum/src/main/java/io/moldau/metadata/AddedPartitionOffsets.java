package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.CreatePartitions;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;

/// Starts the groups of a topic at offset 0 of the partitions that are added to it. Without an
/// offset, a consumer starts at the end by default, and skips what was produced before it noticed
/// the partition.
///
/// No client has committed these offsets, so they are stored as [expired
/// ones][CommittedOffsets#expired()], which are in no list and cause no rejection.
@NullMarked
final class AddedPartitionOffsets {
    /// Bounds the time and the memory of one command.
    private static final int OFFSETS_MAX = 250_000;

    private AddedPartitionOffsets() {}

    static void add(CreatePartitions command, ClusterImage before, OffsetTable table) {
        var topic = before.topic(command.topic());
        int added = topic == null ? 0 : command.newTotal() - topic.partitions().size();
        if (topic == null || added <= 0 || !before.supports(FeatureLevel.EXPIRED_OFFSETS)) {
            return;
        }
        // All nodes must choose the same groups. Those with current offsets come first.
        var groups = new LinkedHashSet<String>();
        for (var index : table.indexes()) {
            index.offsetsFor(topic.name()).stream()
                    .map(PartitionOffsets::group)
                    .sorted()
                    .forEachOrdered(groups::add);
        }
        var start =
                new OffsetAndMetadata(
                        0,
                        -1,
                        "",
                        OffsetAndMetadata.NEVER_COMMITTED,
                        OffsetAndMetadata.EXPIRED,
                        topic.id());
        for (var group : groups.stream().limit(OFFSETS_MAX / added).toList()) {
            for (int partition = topic.partitions().size();
                    partition < command.newTotal();
                    partition++) {
                table.restore(
                        group, topic.name(), topic.id(), CommittedOffsetRows.of(partition, start));
            }
        }
    }

    /// Removes these offsets from a group that has no other offset for the topic.
    static void removeIfAlone(
            String group, String topic, OffsetIndex current, OffsetIndex expired) {
        var offsets = expired.topics(group).get(topic);
        if (offsets == null || current.topics(group).containsKey(topic)) {
            return;
        }
        boolean[] hasCommit = {false};
        offsets.forEach((_, offset) -> hasCommit[0] |= offset.wasCommitted());
        if (!hasCommit[0]) {
            expired.remove(topic, offsets);
        }
    }
}
