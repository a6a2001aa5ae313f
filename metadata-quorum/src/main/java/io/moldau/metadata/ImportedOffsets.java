package io.moldau.metadata;

import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Adds the committed offsets of an import or a restore to the [OffsetTable].
final class ImportedOffsets {
    private ImportedOffsets() {}

    static void apply(ImportCommand command, ClusterImage image, OffsetTable table) {
        if (command instanceof LoadImportChunk chunk) {
            apply(chunk.entries(), image, table);
        }
    }

    static void apply(List<ImportEntry> entries, ClusterImage image, OffsetTable table) {
        var running = image.backups().restore();
        for (var entry : entries) {
            if (entry instanceof ImportEntry.Offsets offsets) {
                if (running != null && running.getLoadsOffsets()) {
                    addToRestoredTopic(offsets, running.getPublished(), image, table);
                } else {
                    restore(offsets, image, table);
                }
            }
        }
    }

    /// Keeps the offsets that groups have committed since the topic appeared.
    ///
    /// @param isPublished false if this command creates the topic, which `image` therefore lacks
    private static void addToRestoredTopic(
            ImportEntry.Offsets entry, boolean isPublished, ClusterImage image, OffsetTable table) {
        if (image.shareGroups().group(entry.group()) != null) {
            return;
        }
        var existing = table.withExpired();
        entry.offsets()
                .forEach((partition, offset) -> {
                    if ((!isPublished || image.topic(offset.topicId()) != null)
                            && existing.get(entry.group(), entry.topic(), partition) == null) {
                        var rows = CommittedOffsetRows.of(partition, offset);
                        table.restore(entry.group(), entry.topic(), offset.topicId(), rows);
                    }
                });
    }

    /// Skips the offsets of deleted topics, which Kafka removes some time after the topic.
    private static void restore(ImportEntry.Offsets entry, ClusterImage image, OffsetTable table) {
        var topic = image.topic(entry.topic());
        var producer = entry.producer();
        if (topic == null || (producer != null && !hasCommitted(producer, image.transactions()))) {
            return;
        }
        entry.offsets()
                .forEach((partition, offset) -> {
                    boolean isSameTopic =
                            offset.topicId().equals(Uuid.ZERO_UUID)
                                    || offset.topicId().equals(topic.id());
                    if (isSameTopic && topic.hasPartition(partition)) {
                        var rows =
                                CommittedOffsetRows.of(partition, withTopicId(offset, topic.id()));
                        table.restore(entry.group(), topic.name(), topic.id(), rows);
                    }
                });
    }

    private static OffsetAndMetadata withTopicId(OffsetAndMetadata offset, Uuid topicId) {
        return new OffsetAndMetadata(
                offset.offset(),
                offset.leaderEpoch(),
                offset.metadata(),
                offset.commitTimestampMs(),
                offset.expireTimestampMs(),
                topicId);
    }

    private static boolean hasCommitted(ProducerEpoch producer, TransactionsImage transactions) {
        var decided = transactions.decided(producer);
        if (decided != null) {
            return decided.isCommit();
        }
        var current = transactions.byProducerId(producer.producerId());
        return current != null
                && new LastOperation(producer, OperationType.COMMITTED)
                        .equals(current.lastOperation());
    }
}
