package io.moldau.broker.limits;

import io.moldau.metadata.HeapSize;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.jspecify.annotations.Nullable;

/// Adds up the heap that the offsets of one commit need beyond the offsets that they replace.
final class CommitGrowth {
    /// An upper bound for a partition without metadata: it may be the first of its topic and group.
    private static final int PARTITION_BYTES_MAX = 640;

    private static final int PARTITION_BYTES = 32;

    /// Metadata up to this length, such as that of Kafka Streams, is no new state.
    private static final int SHORT_METADATA_CHARS = 128;

    private final MetadataStore store;
    private final String groupId;
    private long newOffsets;
    private long newBytes;
    private long grownBytes;

    private CommitGrowth(MetadataStore store, String groupId) {
        this.store = store;
        this.groupId = groupId;
    }

    static CommitGrowth of(MetadataStore store, OffsetCommitRequestData commit) {
        var growth = new CommitGrowth(store, commit.groupId());
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                growth.add(
                        topic.name(),
                        topic.topicId(),
                        partition.partitionIndex(),
                        partition.committedMetadata());
            }
        }
        return growth;
    }

    static CommitGrowth of(MetadataStore store, TxnOffsetCommitRequestData commit) {
        var growth = new CommitGrowth(store, commit.groupId());
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                growth.add(
                        topic.name(),
                        topic.topicId(),
                        partition.partitionIndex(),
                        partition.committedMetadata());
            }
        }
        return growth;
    }

    static boolean isNewState(
            MetadataStore store,
            String groupId,
            OffsetCommitRequestData.OffsetCommitRequestTopic topic,
            OffsetCommitRequestData.OffsetCommitRequestPartition partition) {
        var growth = new CommitGrowth(store, groupId);
        growth.add(
                topic.name(),
                topic.topicId(),
                partition.partitionIndex(),
                partition.committedMetadata());
        return growth.newBytes > 0;
    }

    /// Returns an upper bound that needs no look at the committed offsets.
    static long bytesMax(String groupId, long partitions, long metadataChars) {
        return partitions * PARTITION_BYTES_MAX + 2 * (groupId.length() + metadataChars);
    }

    private void add(String topicName, Uuid topicId, int partition, @Nullable String metadata) {
        var topic =
                topicName.isEmpty() ? store.image().topic(topicId) : store.image().topic(topicName);
        if (topic == null || !topic.hasPartition(partition)) {
            return;
        }
        var before = store.offsets().get(groupId, topic.name(), partition);
        long bytes = HeapSize.ofString(metadata);
        if (before == null) {
            newOffsets++;
            newBytes += PARTITION_BYTES + bytes;
        } else if (metadata != null && metadata.length() > SHORT_METADATA_CHARS) {
            newBytes += bytes - HeapSize.ofString(before.metadata());
        } else {
            grownBytes += bytes - HeapSize.ofString(before.metadata());
        }
    }

    /// Returns the number of existing partitions for which the group has no offset.
    long newOffsets() {
        return newOffsets;
    }

    Outcome.@Nullable Rejected admitTo(MetadataMemory memory) {
        return newBytes > 0 ? memory.admitOffsets(newBytes) : memory.admitGrowth(grownBytes);
    }
}
