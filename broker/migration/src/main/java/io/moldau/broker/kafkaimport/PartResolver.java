package io.moldau.broker.kafkaimport;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Completes a node's copy of a part with what is known only at the first start: the other nodes'
/// logs, the parts that are already loaded, and the time.
final class PartResolver {
    private final long importedAtMs;
    private final long nowMs;
    private final UncertainOutcomes uncertain;

    /// Null if an earlier version, which does not describe its replicas, imported one of the nodes.
    private final @Nullable OfferedLogs logs;

    /// @param agreed the progress with the final offers
    PartResolver(ImportImage agreed, long importedAtMs, long nowMs, UncertainOutcomes uncertain) {
        this.uncertain = uncertain;
        this.importedAtMs = importedAtMs;
        this.nowMs = nowMs;
        this.logs = agreed.nodesOfEarlierVersions().isEmpty() ? new OfferedLogs(agreed) : null;
    }

    /// @param image an image in which the part may be loaded
    List<ImportEntry> resolve(String part, List<ImportEntry> entries, ClusterImage image) {
        if (part.startsWith(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            return TransactionResolver.resolve(
                    entries, logs == null ? Map.of() : logs.openTransactions(image), uncertain);
        }
        return entries.stream()
                .filter(entry -> !belongsToAnotherTransaction(entry, part, image))
                .map(this::update)
                .toList();
    }

    /// Returns true for offsets whose producer epoch has an outcome that does not cover their
    /// partition of `__consumer_offsets`.
    private boolean belongsToAnotherTransaction(
            ImportEntry entry, String part, ClusterImage image) {
        if (logs == null
                || !(entry instanceof ImportEntry.Offsets offsets)
                || offsets.producer() == null) {
            return false;
        }
        var decided = image.transactions().decided(offsets.producer());
        var topic = Objects.requireNonNull(image.topic(Topic.GROUP_METADATA_TOPIC_NAME));
        int index = Integer.parseInt(part.substring(topic.name().length() + 1));
        return decided != null
                && !decided.pendingMarkers().contains(new PartitionId(topic.id(), index));
    }

    /// A group whose members the import removed is empty from now on, as it would be after a start
    /// of Kafka. Its offsets could otherwise expire before the members can return.
    private ImportEntry update(ImportEntry entry) {
        return switch (entry) {
            case ImportEntry.Topic(var topic) when logs != null ->
                    new ImportEntry.Topic(logs.withLatestReplicas(topic));
            case ImportEntry.ClassicGroup(
                            GroupImage(var id, var generation, var type, _, _, var sinceMs, _))
                    when sinceMs == importedAtMs ->
                    ConsumerOffsetsLog.emptyGroup(id, generation, type, nowMs);
            case ImportEntry.ConsumerGroup(var group) ->
                    new ImportEntry.ConsumerGroup(
                            new ConsumerGroupImage(
                                    group.groupId(), group.epoch(), nowMs, group.members()));
            default -> entry;
        };
    }
}
