package io.moldau.broker.kafkaimport;

import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.jspecify.annotations.Nullable;

/// One partition of `__share_group_state` (KIP-932).
final class ShareStateLog extends CoordinatorLog {
    private static final short SNAPSHOT = 0;
    private static final short UPDATE = 1;

    private final Map<SharePartitionKey, KafkaSharePartition> states = new LinkedHashMap<>();

    /// The share partitions whose last snapshot has an unknown format.
    private final Set<SharePartitionKey> unreadable = new HashSet<>();

    @Override
    void replay(RecordBatch batch) {
        for (var record : batch) {
            if (!batch.isControlBatch() && record.hasKey()) {
                replay(record.key(), record.value());
            }
        }
    }

    private void replay(ByteBuffer keyBytes, @Nullable ByteBuffer value) {
        short type = keyBytes.getShort();
        if (type != SNAPSHOT && type != UPDATE) {
            return;
        }
        // The keys of both types have the same fields.
        var stored = decodeKey(new ShareSnapshotKey(), keyBytes);
        var key = new SharePartitionKey(stored.groupId(), stored.topicId(), stored.partition());
        if (type == SNAPSHOT) {
            states.remove(key);
            unreadable.remove(key);
            if (value != null) {
                decodeSnapshot(value)
                        .ifPresentOrElse(
                                snapshot -> restore(key, snapshot), () -> unreadable.add(key));
            }
        } else if (value != null && !unreadable.contains(key)) {
            var update = decodeValue(new ShareUpdateValue(), value);
            var state = stateFrom(key, update.startOffset());
            for (var range : update.stateBatches()) {
                state.add(
                        range.firstOffset(),
                        range.lastOffset(),
                        range.deliveryState(),
                        range.deliveryCount());
            }
        }
    }

    /// Returns empty if the snapshot has other fields than the known ones.
    private static Optional<ShareSnapshotValue> decodeSnapshot(ByteBuffer value) {
        try {
            return Optional.of(decodeValue(new ShareSnapshotValue(), value))
                    .filter(_ -> !value.hasRemaining());
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    private void restore(SharePartitionKey key, ShareSnapshotValue snapshot) {
        var state = stateFrom(key, snapshot.startOffset());
        for (var range : snapshot.stateBatches()) {
            state.add(
                    range.firstOffset(),
                    range.lastOffset(),
                    range.deliveryState(),
                    range.deliveryCount());
        }
    }

    private KafkaSharePartition stateFrom(SharePartitionKey key, long startOffset) {
        var state = states.computeIfAbsent(key, _ -> new KafkaSharePartition());
        state.startAt(startOffset);
        return state;
    }

    @Override
    List<ImportEntry> entries(ImportFindings findings) {
        for (var id :
                unreadable.stream().map(SharePartitionKey::groupId).distinct().sorted().toList()) {
            findings.omit(
                    "the delivery state of share group " + id,
                    "its format is unknown: before its members join, set its start offsets with kafka-share-groups --reset-offsets");
        }
        var entries = new ArrayList<ImportEntry>();
        states.forEach((key, state) ->
                entries.add(
                        new ImportEntry.ShareGroup(
                                ShareGroupImage.empty(key.groupId())
                                        .with(key.topicId(), key.partition(), state.toImage()))));
        return entries;
    }
}
