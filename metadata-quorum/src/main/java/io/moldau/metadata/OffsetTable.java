package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.streams.StreamsGroupChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets, indexed by group, topic and partition.
///
/// Only the apply thread writes, and any thread may read. Deleting a topic deletes its offsets, so
/// a new topic with the same name does not inherit them.
///
/// An [expired][#expired()] offset is marked with [OffsetAndMetadata#EXPIRED], so snapshots and the
/// trash store it like any other.
public final class OffsetTable implements CommittedOffsets {
    // A partition of a group is in at most one of these. It is added to one before it is removed
    // from the other, so that readers always find it.
    private final OffsetIndex current = new OffsetIndex();
    private final OffsetIndex expired = new OffsetIndex();

    /// The offsets of the topics in the trash, in the order in which they are restored. The lists
    /// are immutable.
    private final Map<Uuid, List<OffsetBlock>> trash = new ConcurrentHashMap<>();

    private final OffsetHistory history = new OffsetHistory();
    private final List<OffsetCapture> captures = new CopyOnWriteArrayList<>();

    /// Not replicated; see [OffsetCapture#version()].
    private long changes;

    /// Captures the current content without copying the offsets. Must be called by the thread that
    /// applies commands.
    public OffsetCapture capture() {

        var started = new OffsetCapture(this, trash, changes);
        captures.add(started);
        return started;
    }

    void endCapture(OffsetCapture ended) {
        captures.remove(ended);
    }

    private void beforeChange(String group) {
        changes++;
        if (!captures.isEmpty()) {
            captures.forEach(active -> active.preserve(group));
        }
    }

    @Override
    public @Nullable OffsetAndMetadata get(String group, String topic, int partition) {
        return current.get(group, topic, partition);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> all(String group) {
        return current.all(group);
    }

    @Override
    public void forEach(String group, OffsetVisitor visitor) {
        current.forEach(group, visitor);
    }

    @Override
    public long checksum(String group) {
        return current.checksum(group);
    }

    @Override
    public Set<String> groups() {
        return current.groups();
    }

    @Override
    public boolean contains(String group) {
        return current.contains(group);
    }

    @Override
    public long count() {
        return current.count();
    }

    @Override
    public CommittedOffsets expired() {
        return expired;
    }

    @Override
    public long heapBytes() {
        return current.heapBytes() + history.heapBytes();
    }

    @Override
    public List<OffsetHistoryEntry> offsetHistory(String group) {
        return history.of(group);
    }

    /// Records a history entry for a group that is about to become empty or lose its offsets.
    private void recordHistory(String group, ClusterImage before) {
        var topics = current.topics(group);
        if (!topics.isEmpty() && before.supports(FeatureLevel.OFFSET_HISTORY)) {
            history.recordOffsets(group, topics);
        }
    }

    /// Updates the offsets for a `command` that was accepted on the image `before`.
    public void apply(MetadataCommand command, ClusterImage before) {
        switch (command) {
            case CommitOffsets commit -> commit(commit.toBlock(), before);
            case CommitBlock(var block) -> commit(block, before);
            case DeleteOffsets delete -> {
                recordHistory(delete.group(), before);
                delete(delete);
            }
            case DeleteGroup(var group, _) -> {
                recordHistory(group, before);
                beforeChange(group);
                current.removeGroup(group);
                expired.removeGroup(group);
            }
            case MetadataCommand.ExpireOffsets expire -> {
                recordHistory(expire.group(), before);
                expire(expire);
            }
            case MetadataCommand.DropExpiredOffsets(var groups) -> {
                groups.forEach(this::beforeChange);
                groups.forEach(expired::removeGroup);
            }
            case SaveGroup(var group, _) when group.members().isEmpty() ->
                    recordHistory(group.groupId(), before);
            case ChangeConsumerGroup change when becomesEmpty(change, before) ->
                    recordHistory(change.group(), before);
            case ChangeStreamsGroup(var change, _) when becomesEmpty(change, before) ->
                    recordHistory(change.groupId(), before);
            case MetadataCommand.ImportFromKafka(var step) ->
                    ImportedOffsets.apply(step, before, this);
            case MetadataCommand.LoadRestoredMetadata(_, var entries) ->
                    ImportedOffsets.apply(entries, before, this);
            case MetadataCommand.CreatePartitions grow ->
                    AddedPartitionOffsets.add(grow, before, this);
            case DeleteTopic(var topicId) -> removeTopic(before.topicName(topicId));
            case MetadataCommand.TrashTopic(var topicId, _, _) -> moveToTrash(topicId, before);
            case MetadataCommand.RestoreTopic(var topicId, _) -> restoreFromTrash(topicId, before);
            case MetadataCommand.PurgeTopic(var topicId) -> removeFromTrash(topicId);
            case EndTransaction end when end.isCommit() -> commitPendingOffsets(end, before);
            case MetadataCommand.SetClusterId _,
                    MetadataCommand.RaiseFeatureLevel _,
                    MetadataCommand.RequireFeatureLevel _,
                    MetadataCommand.RegisterNode _,
                    MetadataCommand.CreateTopic _,
                    MetadataCommand.AlterConfigs _,
                    MetadataCommand.AllocateProducerIds _,
                    MetadataCommand.SaveGroup _,
                    MetadataCommand.ChangeConsumerGroup _,
                    MetadataCommand.ChangeStreamsGroup _,
                    MetadataCommand.AlterPartition _,
                    MetadataCommand.AlterPartitionBatch _,
                    MetadataCommand.LeaveIsr _,
                    MetadataCommand.UnfenceNode _,
                    MetadataCommand.FenceNode _,
                    MetadataCommand.BeginControlledShutdown _,
                    MetadataCommand.UnregisterNode _,
                    MetadataCommand.SetObserverOnly _,
                    MetadataCommand.SetImpairments _,
                    MetadataCommand.ElectLeaders _,
                    MetadataCommand.ComparisonCommand _,
                    MetadataCommand.AlterReassignments _,
                    MetadataCommand.InitProducerId _,
                    MetadataCommand.AddPartitionsToTxn _,
                    MetadataCommand.TxnOffsetCommit _,
                    MetadataCommand.EndTransaction _,
                    MetadataCommand.ConfirmTxnMarkers _,
                    MetadataCommand.ExpireTransactionalIds _,
                    MetadataCommand.ShareCommand _,
                    MetadataCommand.ChangeLink _,
                    MetadataCommand.ChangeTiering _,
                    MetadataCommand.ChangeBackups _,
                    MetadataCommand.ChangeRegistry _,
                    MetadataCommand.RecordRebalance _,
                    MetadataCommand.ChangeBalancer _,
                    MetadataCommand.SecurityCommand _ -> {}
        }
    }

    private static boolean becomesEmpty(ChangeConsumerGroup change, ClusterImage before) {
        var group = before.consumerGroup(change.group());
        return group != null
                && !change.removed().isEmpty()
                && change.applyTo(group).members().isEmpty();
    }

    private static boolean becomesEmpty(StreamsGroupChange change, ClusterImage before) {
        var group = before.streamsGroup(change.groupId());
        return group != null
                && !change.removed().isEmpty()
                && group.with(change).members().isEmpty();
    }

    private void commit(OffsetBlock block, ClusterImage image) {
        beforeChange(block.group());
        var existing = current.topics(block.group());
        if (!existing.isEmpty() && image.supports(FeatureLevel.OFFSET_HISTORY)) {
            history.beforeCommit(block.group(), block.commitTimestampMs(), existing);
        }
        block.read((topicId, rows) -> {
            var topic = image.topic(topicId);
            if (topic != null && topic.hasPartition(rows.partition(0))) {
                OffsetsBeyondLog.lowerLate(rows, topic, image);
                put(block.group(), topic.name(), topic.id(), rows, topic.partitions().size());
            }
        });
    }

    /// Commits the pending offsets of a transaction. A retry finds no open transaction and has no
    /// effect.
    private void commitPendingOffsets(EndTransaction end, ClusterImage before) {
        var transaction = before.transactions().get(end.transactionalId());
        if (transaction != null && transaction.open() != null) {
            transaction
                    .open()
                    .offsets()
                    .values()
                    .forEach(commits ->
                            commits.forEach(pending -> commitPending(pending.block(), before)));
        }
    }

    /// The offsets of a topic that was deleted during the transaction take effect if it is
    /// restored.
    private void commitPending(OffsetBlock block, ClusterImage image) {
        commit(block, image);
        for (int i = 0; i < block.topicCount(); i++) {
            if (image.trash().contains(block.topicId(i))) {
                addToTrash(block.topicId(i), List.of(block));
            }
        }
    }

    private void moveToTrash(Uuid topicId, ClusterImage before) {
        if (before.trash().all().size() >= TopicTrash.TOPICS_MAX) {
            removeFromTrash(before.trash().oldest().id());
        }
        var name = before.topicName(topicId);
        var blocks = new ArrayList<OffsetBlock>();
        for (var offsets : name == null ? List.<PartitionOffsets>of() : offsetsFor(name)) {
            blocks.add(StoredOffsetsEncoder.snapshotBlock(offsets.group(), offsets));
        }

        addToTrash(topicId, blocks);
        removeTopic(name);
    }

    /// Adds to the offsets of a topic in the trash. Also used to restore a snapshot.
    ///
    /// The blocks of one group stay in the order of their commits. The groups are sorted, because
    /// callers take them from maps whose order differs between nodes.
    public void addToTrash(Uuid topicId, List<OffsetBlock> blocks) {
        blocks.forEach(
                block -> indexFor(block.expireTimestampMs()).addHeapBytes(HeapSize.of(block)));
        trash.put(
                topicId,
                Stream.concat(trash.getOrDefault(topicId, List.of()).stream(), blocks.stream())
                        .sorted(Comparator.comparing(OffsetBlock::group))
                        .toList());
    }

    @Override
    public Map<String, Map<Integer, Long>> inTrash(Uuid topicId) {
        var groups = new HashMap<String, Map<Integer, Long>>();
        for (var block : trash.getOrDefault(topicId, List.of())) {
            var offsets = groups.computeIfAbsent(block.group(), _ -> new HashMap<>());
            block.read((id, rows) -> {
                for (int i = 0; id.equals(topicId) && i < rows.count(); i++) {
                    offsets.put(rows.partition(i), rows.offset(i));
                }
            });
        }
        return groups;
    }

    private @Nullable List<OffsetBlock> removeFromTrash(Uuid topicId) {
        var blocks = trash.remove(topicId);
        if (blocks != null) {
            blocks.forEach(
                    block -> indexFor(block.expireTimestampMs()).addHeapBytes(-HeapSize.of(block)));
        }
        return blocks;
    }

    private void restoreFromTrash(Uuid topicId, ClusterImage before) {
        var topic = before.trash().get(topicId);
        var blocks = removeFromTrash(topicId);
        if (topic == null || blocks == null) {
            return; // A retry.
        }
        for (var block : blocks) {
            block.read((id, rows) -> {
                if (id.equals(topicId) && before.shareGroups().group(block.group()) == null) {
                    restore(block.group(), topic.name(), topicId, rows);
                }
            });
        }
    }

    private OffsetIndex indexFor(long expireTimestampMs) {
        return expireTimestampMs == OffsetAndMetadata.EXPIRED ? expired : current;
    }

    private void put(
            String group,
            String topic,
            Uuid topicId,
            CommittedOffsetRows rows,
            int partitionCount) {
        indexFor(rows.expireTimestampMs()).put(group, topic, topicId, rows, partitionCount);
        var other = rows.expireTimestampMs() == OffsetAndMetadata.EXPIRED ? current : expired;
        if (other.topics(group).containsKey(topic)) {
            for (int row = 0; row < rows.count(); row++) {
                other.remove(group, topic, rows.partition(row));
            }
        }
    }

    private void expire(MetadataCommand.ExpireOffsets command) {
        var group = command.group();
        if (command.removesGroup()) {
            current.all(group)
                    .keySet()
                    .forEach(name -> expire(group, name.topic(), name.partition()));
        }
        for (var topic : command.topics()) {
            topic.partitions().forEach(partition -> expire(group, topic.topic(), partition));
        }
    }

    private void expire(String group, String topic, int partition) {
        var committed = current.get(group, topic, partition);
        if (committed != null) {
            var rows = CommittedOffsetRows.of(partition, committed.asExpired());
            restore(group, topic, committed.topicId(), rows);
        }
    }

    private void delete(DeleteOffsets command) {
        beforeChange(command.group());
        for (var deleted : command.topics()) {
            for (int partition : deleted.partitions()) {
                current.remove(command.group(), deleted.topic(), partition);
                expired.remove(command.group(), deleted.topic(), partition);
            }
            AddedPartitionOffsets.removeIfAlone(command.group(), deleted.topic(), current, expired);
        }
    }

    void remove(String group, String topic, int partition) {
        beforeChange(group);
        current.remove(group, topic, partition);
        expired.remove(group, topic, partition);
    }

    private void removeTopic(@Nullable String topic) {
        if (topic != null) {
            offsetsFor(topic).forEach(offsets -> beforeChange(offsets.group()));
            current.removeTopic(topic);
            expired.removeTopic(topic);
        }
    }

    /// Stores offsets without a commit, such as those of a snapshot.
    public void restore(String group, String topic, Uuid topicId, CommittedOffsetRows rows) {
        beforeChange(group);
        put(group, topic, topicId, rows, Integer.MAX_VALUE);
    }

    public OffsetHistory history() {
        return history;
    }

    /// Returns the index of the current offsets, and then that of the expired ones.
    List<OffsetIndex> indexes() {
        return List.of(current, expired);
    }

    boolean hasOffsetsFor(String topic) {
        return current.hasOffsetsFor(topic) || expired.hasOffsetsFor(topic);
    }

    /// Returns the offsets of all groups for a topic. The expired ones come last.
    List<PartitionOffsets> offsetsFor(String topic) {
        var all = new ArrayList<>(current.offsetsFor(topic));
        all.addAll(expired.offsetsFor(topic));
        return all;
    }
}
