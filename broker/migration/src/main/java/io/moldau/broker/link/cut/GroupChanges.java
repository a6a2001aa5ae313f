package io.moldau.broker.link.cut;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.share.ShareGroupCopies;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.ShareGroupCopy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Finds the changes that make this cluster's groups equal to those of a snapshot, in the buckets
/// that the snapshot has. It does not matter who has written the local state.
@NullMarked
final class GroupChanges {
    /// Bounds the size of a change, although an offset has metadata and a share partition ranges.
    private static final int PARTITIONS_PER_CHANGE = 16;

    private final ClusterImage image;
    private final CommittedOffsets offsets;
    private final LocalGroups local;
    private final CutParts parts;

    /// The local topics by the primary's IDs.
    private final Map<Uuid, TopicImage> copies = new HashMap<>();

    private GroupChanges(LinkContext link, CutParts parts) {
        this.image = link.image();
        this.offsets = link.store().offsets().withExpired();
        this.local = new LocalGroups(link, List.of());
        this.parts = parts;
    }

    static void add(LinkContext link, Snapshot snapshot, CutParts parts) {
        if (snapshot.response().getGroupsCount() > 0) {
            new GroupChanges(link, parts).add(snapshot);
        }
    }

    private void add(Snapshot snapshot) {
        for (var topic : snapshot.topics().values()) {
            var copy = image.topic(topic.getName());
            if (copy != null && Snapshot.copyOf(topic, image.links()) != null) {
                copies.put(Uuid.fromString(topic.getTopicId()), copy);
            }
        }
        var buckets = new BitSet();
        var committed = new HashMap<String, List<OffsetBlock>>();
        var shared = new HashMap<String, ShareGroupCopy>();
        for (var bucket : snapshot.response().getGroupsList()) {
            buckets.set(bucket.getBucket());
            for (var bytes : bucket.getOffsetsList()) {
                var block = new OffsetBlock(bytes.toByteArray());
                committed.computeIfAbsent(block.group(), _ -> new ArrayList<>()).add(block);
            }
            bucket.getShareGroupsList().forEach(group -> shared.put(group.getGroup(), group));
        }
        var groups = localGroups();
        groups.removeIf(group -> !buckets.get(Digests.bucketOf(group)));
        for (var group : groups) {
            boolean isObsolete =
                    image.shareGroups().group(group) != null
                            ? !shared.containsKey(group)
                            : !committed.containsKey(group) && !local.hasMembers(group);
            if (isObsolete && image.hasGroup(group)) {
                parts.deleteGroup(group);
            }
        }
        groups.addAll(committed.keySet());
        groups.forEach(group -> addOffsets(group, committed.getOrDefault(group, List.of())));
        shared.values().forEach(this::addShareGroup);
    }

    private Set<String> localGroups() {
        var groups = new HashSet<>(offsets.groups());
        groups.addAll(image.groupIds());
        groups.addAll(image.consumerGroups().keySet());
        groups.addAll(image.streamsGroups().keySet());
        groups.addAll(image.shareGroups().groups().keySet());
        return groups;
    }

    private void addOffsets(String group, List<OffsetBlock> blocks) {
        var surplus = new HashMap<PartitionId, OffsetAndMetadata>();
        offsets.all(group)
                .forEach((name, here) ->
                        surplus.put(new PartitionId(here.topicId(), name.partition()), here));
        var changed = new HashMap<Uuid, List<CutPart.Offset>>();
        for (var block : blocks) {
            block.read((topicId, rows) -> {
                var topic = copies.get(topicId);
                for (int row = 0; topic != null && row < rows.count(); row++) {
                    int partition = rows.partition(row);
                    var here = surplus.remove(new PartitionId(topic.id(), partition));
                    var there = rows.get(partition);
                    if (topic.hasPartition(partition) && (here == null || differ(here, there))) {
                        changed.computeIfAbsent(topic.id(), _ -> new ArrayList<>())
                                .add(copyOf(there, topic, partition));
                    }
                }
            });
        }
        changed.forEach((topicId, all) -> {
            for (var some : windowsOf(all)) {
                parts.add(
                        changeOf(group, topicId).addAllOffsets(some).build(),
                        CutPart.Builder::addOffsets);
            }
        });
        for (var id : surplus.keySet()) {
            parts.add(
                    changeOf(group, id.topicId()).addDeletedPartitions(id.partition()).build(),
                    CutPart.Builder::addOffsets);
        }
    }

    /// A consumer without new records repeats its commit, which must not cause a command here.
    private static boolean differ(OffsetAndMetadata here, OffsetAndMetadata there) {
        return here.offset() != there.offset()
                || (here.leaderEpoch() != there.leaderEpoch() && here.leaderEpoch() >= 0)
                || here.isExpired() != there.isExpired()
                || here.wasCommitted() != there.wasCommitted()
                || !here.metadata().equals(there.metadata());
    }

    /// A consumer would wait forever for a leader epoch above the partition's.
    private static CutPart.Offset copyOf(OffsetAndMetadata there, TopicImage topic, int partition) {
        boolean keepsEpoch = there.leaderEpoch() < topic.partitions().get(partition).leaderEpoch();
        return CutPart.Offset.newBuilder()
                .setPartition(partition)
                .setOffset(there.offset())
                .setLeaderEpoch(keepsEpoch ? there.leaderEpoch() : -1)
                .setMetadata(there.metadata())
                .setCommitMs(there.commitTimestampMs())
                .setExpired(there.isExpired())
                .build();
    }

    private static CutPart.Offsets.Builder changeOf(String group, Uuid topicId) {
        return CutPart.Offsets.newBuilder().setGroup(group).setTopicId(topicId.toString());
    }

    private void addShareGroup(ShareGroupCopy there) {
        var wanted = new ArrayList<ShareGroupCopy.Partition>();
        for (var each : there.getPartitionsList()) {
            var topic = copies.get(Uuid.fromString(each.getTopicId()));
            if (topic != null && topic.hasPartition(each.getPartition())) {
                wanted.add(each.toBuilder().setTopicId(topic.id().toString()).build());
            }
        }
        var group = image.shareGroups().group(there.getGroup());
        var here = new HashSet<ShareGroupCopy.Partition>();
        if (group != null) {
            here.addAll(ShareGroupCopies.of(group).getPartitionsList());
        }
        // A share partition can be deleted only with the others of its topic.
        var wantedKeys = new HashSet<>(wanted.stream().map(GroupChanges::keyOf).toList());
        var deleted = new HashSet<String>();
        here.stream()
                .filter(each -> !wantedKeys.contains(keyOf(each)))
                .forEach(each -> deleted.add(each.getTopicId()));
        wanted.removeIf(each -> here.contains(each) && !deleted.contains(each.getTopicId()));
        var empty = ShareGroupCopy.newBuilder().setGroup(there.getGroup()).build();
        if (group == null || !deleted.isEmpty()) {
            parts.add(
                    empty.toBuilder().addAllDeletedTopicIds(deleted).build(),
                    CutPart.Builder::addShareGroups);
        }
        for (var some : windowsOf(wanted)) {
            parts.add(
                    empty.toBuilder().addAllPartitions(some).build(),
                    CutPart.Builder::addShareGroups);
        }
    }

    private static PartitionId keyOf(ShareGroupCopy.Partition partition) {
        return new PartitionId(Uuid.fromString(partition.getTopicId()), partition.getPartition());
    }

    private static <T> List<List<T>> windowsOf(List<T> items) {
        return items.stream().gather(Gatherers.windowFixed(PARTITIONS_PER_CHANGE)).toList();
    }
}
