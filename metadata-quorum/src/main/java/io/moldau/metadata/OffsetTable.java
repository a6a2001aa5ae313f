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
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets, indexed by group, topic and partition.
///
/// Only the apply thread writes, and any thread may read. Deleting a topic deletes its offsets, so
/// a new topic with the same name does not inherit them.
public final class OffsetTable implements CommittedOffsets {
    /// The map of a group and its entry, without the group ID.
    private static final int GROUP_BYTES = 152;

    private final ConcurrentMap<String, ConcurrentMap<String, PartitionOffsets>> groups =
            new ConcurrentHashMap<>();

    /// The offsets of the topics in the trash, in the order in which they are restored. Only the
    /// apply thread uses the map, and its lists are immutable.
    private final Map<Uuid, List<OffsetBlock>> trash = new HashMap<>();

    private final OffsetsByTopic byTopic = new OffsetsByTopic();
    private final OffsetHistory history = new OffsetHistory();
    private final List<OffsetCapture> captures = new CopyOnWriteArrayList<>();

    private final AtomicLong count = new AtomicLong();

    /// The heap of `groups`, `byTopic` and `trash`.
    private final AtomicLong heapBytes = new AtomicLong();

    /// Captures the current content without copying the offsets. Must be called by the thread that
    /// applies commands.
    public OffsetCapture capture() {

        var started = new OffsetCapture(this, trash);
        captures.add(started);
        return started;
    }

    void endCapture(OffsetCapture ended) {
        captures.remove(ended);
    }

    private void beforeChange(String group) {
        if (!captures.isEmpty()) {
            captures.forEach(active -> active.preserve(group));
        }
    }

    @Override
    public @Nullable OffsetAndMetadata get(String group, String topic, int partition) {
        var topics = groups.get(group);
        var offsets = topics == null ? null : topics.get(topic);
        return offsets == null ? null : offsets.get(partition);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> all(String group) {
        var all = new HashMap<TopicPartition, OffsetAndMetadata>();
        topics(group)
                .forEach((topic, offsets) ->
                        offsets.forEach((partition, committed) ->
                                all.put(new TopicPartition(topic, partition), committed)));
        return all;
    }

    @Override
    public void forEach(String group, OffsetVisitor visitor) {
        topics(group)
                .forEach((topic, offsets) -> {
                    if (visitor.needs(topic)) {
                        offsets.forEachRow((partition, page, row) ->
                                visitor.visit(topic, partition, page.offset(row)));
                    }
                });
    }

    @Override
    public long checksum(String group) {
        var checksum = new OffsetChecksum();
        topics(group).values().forEach(checksum::add);
        return checksum.value();
    }

    @Override
    public Set<String> groups() {
        // Set.copyOf takes quadratic time for the consecutive hash codes of numbered names.
        return Collections.unmodifiableSet(new HashSet<>(groups.keySet()));
    }

    @Override
    public boolean contains(String group) {
        return groups.containsKey(group);
    }

    @Override
    public long count() {
        return count.get();
    }

    @Override
    public long heapBytes() {
        return heapBytes.get() + history.heapBytes();
    }

    @Override
    public List<OffsetHistoryEntry> offsetHistory(String group) {
        return history.of(group);
    }

    /// Records a history entry for a group that is about to become empty or lose its offsets.
    private void recordHistory(String group, ClusterImage before) {
        var topics = groups.get(group);
        if (topics != null && before.supports(FeatureLevel.OFFSET_HISTORY)) {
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
                removeGroup(group);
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
            case DeleteTopic(var topicId) -> removeTopic(before.topicName(topicId));
            case MetadataCommand.TrashTopic(var topicId, _, _) -> moveToTrash(topicId, before);
            case MetadataCommand.RestoreTopic(var topicId) -> restoreFromTrash(topicId, before);
            case MetadataCommand.PurgeTopic(var topicId) -> removeFromTrash(topicId);
            case EndTransaction end when end.isCommit() -> commitPendingOffsets(end, before);
            case MetadataCommand.SetClusterId _,
                    MetadataCommand.RaiseFeatureLevel _,
                    MetadataCommand.RequireFeatureLevel _,
                    MetadataCommand.RegisterNode _,
                    MetadataCommand.CreateTopic _,
                    MetadataCommand.CreatePartitions _,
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
        var existing = groups.get(block.group());
        if (existing != null && image.supports(FeatureLevel.OFFSET_HISTORY)) {
            history.beforeCommit(block.group(), block.commitTimestampMs(), existing);
        }
        block.read((topicId, rows) -> {
            var topic = image.topic(topicId);
            if (topic != null && topic.hasPartition(rows.partition(0))) {
                put(
                        getOrCreateOffsets(block.group(), topic.name(), topic.id()),
                        rows,
                        topic.partitions().size());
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
        for (var offsets : name == null ? List.<PartitionOffsets>of() : byTopic.of(name)) {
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
        blocks.forEach(block -> heapBytes.addAndGet(HeapSize.of(block)));
        trash.put(
                topicId,
                Stream.concat(trash.getOrDefault(topicId, List.of()).stream(), blocks.stream())
                        .sorted(Comparator.comparing(OffsetBlock::group))
                        .toList());
    }

    private @Nullable List<OffsetBlock> removeFromTrash(Uuid topicId) {
        var blocks = trash.remove(topicId);
        if (blocks != null) {
            blocks.forEach(block -> heapBytes.addAndGet(-HeapSize.of(block)));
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

    private void put(PartitionOffsets offsets, CommittedOffsetRows rows, int partitionCount) {
        long before = offsets.heapBytes();
        int sizeBefore = offsets.size();
        offsets.put(rows, partitionCount);
        if (offsets.heapBytes() != before) {
            heapBytes.addAndGet(offsets.heapBytes() - before);
        }
        if (offsets.size() != sizeBefore) {
            count.addAndGet(offsets.size() - sizeBefore);
        }
    }

    private void removeGroup(String group) {
        var topics = groups.remove(group);
        if (topics != null) {
            heapBytes.addAndGet(-GROUP_BYTES - HeapSize.ofString(group));
            topics.forEach(this::onRemoved);
        }
    }

    private void onRemoved(String topic, PartitionOffsets offsets) {
        long indexBytes = byTopic.heapBytes();
        byTopic.remove(topic, offsets);
        heapBytes.addAndGet(byTopic.heapBytes() - indexBytes - offsets.heapBytes());
        count.addAndGet(-offsets.size());
    }

    private PartitionOffsets getOrCreateOffsets(String group, String topic, Uuid topicId) {
        var topics = groups.get(group);
        if (topics == null) {
            topics = new ConcurrentHashMap<>(4);
            groups.put(group, topics);
            heapBytes.addAndGet(GROUP_BYTES + HeapSize.ofString(group));
        }
        var offsets = topics.get(topic);
        if (offsets == null) {
            // All offsets of a group share one instance of its ID.
            var id = topics.isEmpty() ? group : topics.values().iterator().next().group();
            offsets = new PartitionOffsets(id, topicId);
            topics.put(topic, offsets);
            long indexBytes = byTopic.heapBytes();
            byTopic.add(topic, offsets);
            heapBytes.addAndGet(byTopic.heapBytes() - indexBytes + offsets.heapBytes());
        }
        return offsets;
    }

    private void delete(DeleteOffsets command) {
        var topics = groups.get(command.group());
        if (topics == null) {
            return;
        }
        beforeChange(command.group());
        for (var deleted : command.topics()) {
            var offsets = topics.get(deleted.topic());
            if (offsets == null) {
                continue;
            }
            long bytesBefore = offsets.heapBytes();
            int sizeBefore = offsets.size();
            deleted.partitions().forEach(offsets::remove);
            heapBytes.addAndGet(offsets.heapBytes() - bytesBefore);
            count.addAndGet(offsets.size() - sizeBefore);
            if (offsets.isEmpty()) {
                topics.remove(deleted.topic());
                onRemoved(deleted.topic(), offsets);
            }
        }
        if (topics.isEmpty()) {
            removeGroup(command.group());
        }
    }

    private void removeTopic(@Nullable String topic) {
        if (topic == null) {
            return;
        }
        for (var offsets : byTopic.of(topic)) {
            beforeChange(offsets.group());
            var topics = groups.get(offsets.group());
            topics.remove(topic);
            onRemoved(topic, offsets);
            if (topics.isEmpty()) {
                removeGroup(offsets.group());
            }
        }
    }

    /// Stores offsets without a commit, such as those of a snapshot.
    public void restore(String group, String topic, Uuid topicId, CommittedOffsetRows rows) {
        beforeChange(group);
        put(getOrCreateOffsets(group, topic, topicId), rows, Integer.MAX_VALUE);
    }

    public OffsetHistory history() {
        return history;
    }

    /// Returns a group's offsets by topic, or an empty map.
    Map<String, PartitionOffsets> topics(String group) {
        var topics = groups.get(group);
        return topics == null ? Map.of() : topics;
    }

    boolean hasOffsetsFor(String topic) {
        return byTopic.contains(topic);
    }

    /// Returns the offsets of all groups for a topic, in no particular order.
    List<PartitionOffsets> offsetsFor(String topic) {
        return byTopic.of(topic);
    }
}
