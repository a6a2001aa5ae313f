package io.moldau.broker.kafkaimport;

import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.share.ShareGroupImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/// One partition of `__consumer_offsets`. Groups are imported without members, which join again. A
/// group that had members is empty since `nowMs`, which [PartResolver] replaces with the time of
/// the first start.
final class ConsumerOffsetsLog extends CoordinatorLog {
    private static final short LEGACY_OFFSET_COMMIT = 0;
    private static final short OFFSET_COMMIT = 1;
    private static final short CLASSIC_GROUP = 2;
    private static final short CONSUMER_GROUP = 3;
    private static final short SHARE_GROUP = 11;
    private static final short STREAMS_GROUP = 17;

    /// Bounds the size of an entry, even if each offset has the longest metadata.
    private static final int ENTRY_OFFSETS_MAX = 100;

    private record OffsetKey(String group, String topic, int partition) {}

    private record GroupTopic(String group, String topic, Uuid topicId) {}

    /// @param logOffset the offset of the commit's record. The latest record takes precedence, even
    ///   if the marker of an earlier one follows it.
    private record Commit(OffsetAndMetadata offset, long logOffset) {}

    /// The commits of a transaction that has no marker yet.
    private record Pending(ProducerEpoch producer, Map<OffsetKey, Commit> commits) {}

    private final long nowMs;
    private final Map<OffsetKey, Commit> committed = new HashMap<>();
    private final Map<Long, Pending> pendingByProducer = new HashMap<>();

    /// For each type of group record, the groups by ID. When a group changes its type, the record
    /// of the new type may precede the tombstone of the old one.
    private final Map<Short, Map<String, ImportEntry>> groups = new TreeMap<>();

    ConsumerOffsetsLog(long nowMs) {
        this.nowMs = nowMs;
    }

    @Override
    void replay(RecordBatch batch) {
        for (var record : batch) {
            if (batch.isControlBatch()) {
                endTransaction(batch.producerId(), ControlRecordType.parse(record.key()));
            } else if (record.hasKey()) {
                replay(batch, record);
            }
        }
    }

    private void endTransaction(long producerId, ControlRecordType marker) {
        var pending = pendingByProducer.remove(producerId);
        if (pending != null && marker == ControlRecordType.COMMIT) {
            pending.commits().forEach(this::commit);
        }
    }

    private void replay(RecordBatch batch, Record record) {
        var key = record.key();
        var value = record.value();
        short type = key.getShort();
        switch (type) {
            case LEGACY_OFFSET_COMMIT, OFFSET_COMMIT ->
                    replayOffset(
                            batch, record.offset(), decodeKey(new OffsetCommitKey(), key), value);
            case CLASSIC_GROUP -> {
                var id = decodeKey(new GroupMetadataKey(), key).group();
                putGroup(type, id, value == null ? null : classicGroup(id, value));
            }
            case CONSUMER_GROUP -> {
                var id = decodeKey(new ConsumerGroupMetadataKey(), key).groupId();
                putGroup(type, id, value == null ? null : consumerGroup(id, value));
            }
            case STREAMS_GROUP -> {
                // An empty classic group takes the type of the first member that joins it.
                var id = decodeKey(new StreamsGroupMetadataKey(), key).groupId();
                putGroup(type, id, value == null ? null : emptyGroup(id, 0, "consumer", nowMs));
            }
            case SHARE_GROUP -> {
                var id = decodeKey(new ShareGroupMetadataKey(), key).groupId();
                var group = new ImportEntry.ShareGroup(ShareGroupImage.empty(id));
                putGroup(type, id, value == null ? null : group);
            }
            default -> {} // Members and assignments.
        }
    }

    private void replayOffset(
            RecordBatch batch, long logOffset, OffsetCommitKey stored, @Nullable ByteBuffer value) {
        var key = new OffsetKey(stored.group(), stored.topic(), stored.partition());
        if (value == null) {
            committed.remove(key);
            pendingByProducer.values().forEach(pending -> pending.commits().remove(key));
            return;
        }
        var commit = new Commit(toOffset(decodeValue(new OffsetCommitValue(), value)), logOffset);
        if (batch.isTransactional()) {
            var producer = new ProducerEpoch(batch.producerId(), batch.producerEpoch());
            var earlier = pendingByProducer.get(batch.producerId());
            var pending =
                    new Pending(producer, earlier == null ? new HashMap<>() : earlier.commits());
            pending.commits().put(key, commit);
            pendingByProducer.put(batch.producerId(), pending);
        } else {
            commit(key, commit);
        }
    }

    private static OffsetAndMetadata toOffset(OffsetCommitValue value) {
        return new OffsetAndMetadata(
                value.offset(),
                value.leaderEpoch(),
                value.metadata(),
                value.commitTimestamp(),
                value.expireTimestamp(),
                value.topicId());
    }

    private void commit(OffsetKey key, Commit commit) {
        if (!isSuperseded(key, commit)) {
            committed.put(key, commit);
        }
    }

    private boolean isSuperseded(OffsetKey key, Commit commit) {
        var current = committed.get(key);
        return current != null && current.logOffset() > commit.logOffset();
    }

    private void putGroup(short type, String id, @Nullable ImportEntry group) {
        var ofType = groups.computeIfAbsent(type, _ -> new TreeMap<>());
        if (group == null) {
            ofType.remove(id);
        } else {
            ofType.put(id, group);
        }
    }

    /// Kafka writes a record without a protocol type for a group that only commits offsets.
    private @Nullable ImportEntry classicGroup(String id, ByteBuffer value) {
        var group = decodeValue(new GroupMetadataValue(), value);
        if (group.protocolType().isEmpty()) {
            return null;
        }
        boolean wasEmpty = group.members().isEmpty() && group.currentStateTimestamp() >= 0;
        return emptyGroup(
                id,
                group.generation() + (wasEmpty ? 0 : 1),
                group.protocolType(),
                wasEmpty ? group.currentStateTimestamp() : nowMs);
    }

    static ImportEntry emptyGroup(String id, int generation, String protocolType, long sinceMs) {
        return new ImportEntry.ClassicGroup(
                new GroupImage(id, generation, protocolType, null, null, sinceMs, List.of()));
    }

    private ImportEntry consumerGroup(String id, ByteBuffer value) {
        int epoch = decodeValue(new ConsumerGroupMetadataValue(), value).epoch();
        return new ImportEntry.ConsumerGroup(
                new ConsumerGroupImage(id, epoch, nowMs, HashTreePMap.empty()));
    }

    @Override
    List<ImportEntry> entries(ImportFindings findings) {
        var entries = new ArrayList<ImportEntry>();
        groups.values().forEach(ofType -> entries.addAll(ofType.values()));
        addOffsets(committed, entries);

        // Each offset of an undecided transaction is an entry of its own, to keep the log's order.
        var undecided = new TreeMap<Long, ImportEntry>();
        for (var pending : pendingByProducer.values()) {
            pending.commits()
                    .forEach((key, commit) -> {
                        if (!isSuperseded(key, commit)) {
                            var offsets = Map.of(key.partition(), commit.offset());
                            undecided.put(
                                    commit.logOffset(),
                                    new ImportEntry.Offsets(
                                            key.group(), key.topic(), offsets, pending.producer()));
                        }
                    });
        }
        entries.addAll(undecided.values());
        return entries;
    }

    private static void addOffsets(Map<OffsetKey, Commit> commits, List<ImportEntry> entries) {
        var incomplete = new HashMap<GroupTopic, Map<Integer, OffsetAndMetadata>>();
        commits.forEach((key, commit) -> {
            var topic = new GroupTopic(key.group(), key.topic(), commit.offset().topicId());
            var offsets = incomplete.get(topic);
            if (offsets == null || offsets.size() == ENTRY_OFFSETS_MAX) {
                offsets = new TreeMap<>();
                incomplete.put(topic, offsets);
                entries.add(new ImportEntry.Offsets(key.group(), key.topic(), offsets, null));
            }
            offsets.put(key.partition(), commit.offset());
        });
    }
}
