package io.moldau.broker.admin.operation;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.model.TopicModel.PartitionTrim;
import io.moldau.broker.admin.route.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// New log start offsets for the partitions of a topic.
///
/// @param offline the selected partitions that have no leader, and so are not in the plan
@NullMarked
public record TrimPlan(
        String topic, List<PartitionTrim> partitions, NavigableSet<TopicPartition> offline) {
    /// Below the commands' `request.timeout.ms`. The request is repeated if it expires.
    private static final int TIMEOUT_MS = 8_000;

    private static final int DELETE_RECORDS_VERSION = 2;

    /// @param selected empty for all partitions
    /// @param cleanupPolicy the topic's; empty if it is unknown, so that only the broker checks it
    /// @throws UnsafeTrimException if `firstToKeep` is probably a mistake
    public static TrimPlan create(
            ManagedCluster cluster,
            String topic,
            List<Integer> selected,
            OffsetTarget firstToKeep,
            String cleanupPolicy) {
        var requests = new ClusterRequests(cluster);
        requireDeletable(topic, requests.topic(topic), cleanupPolicy);
        var partitions =
                selected.isEmpty()
                        ? requests.partitions(topic)
                        : selected.stream()
                                .distinct()
                                .map(index -> new TopicPartition(topic, index))
                                .toList();
        if (firstToKeep instanceof OffsetTarget.Since(var timestampMs)
                && timestampMs > cluster.wallMs()) {
            throw new UnsafeTrimException(
                    UnsafeTrimException.Reason.TIME_IN_FUTURE, "The time is in the future.");
        }
        if (firstToKeep instanceof OffsetTarget.At && selected.isEmpty() && partitions.size() > 1) {
            throw new UnsafeTrimException(
                    UnsafeTrimException.Reason.OFFSET_FOR_ALL_PARTITIONS,
                    "Each of the %s partitions of %s has its own offsets."
                            .formatted(partitions.size(), topic));
        }
        var resolved = LogPositions.resolve(requests, partitions, firstToKeep, Map.of());
        var trims = new ArrayList<PartitionTrim>();
        resolved.positions()
                .forEach((partition, position) -> {
                    if (firstToKeep instanceof OffsetTarget.At(var offset)
                            && offset > position.end()) {
                        throw new UnsafeTrimException(
                                UnsafeTrimException.Reason.OFFSET_AFTER_END,
                                "%s ends at offset %s, before %s."
                                        .formatted(partition, position.end(), offset));
                    }
                    trims.add(
                            new PartitionTrim(
                                    partition.partition(),
                                    position.start(),
                                    position.offset(),
                                    position.end()));
                });
        return new TrimPlan(topic, trims, resolved.offline());
    }

    /// Returns the plan that a preview has shown. It keeps the records that have arrived since.
    public static TrimPlan fromPreview(String topic, List<PartitionTrim> previewed) {
        // To DeleteRecords, -1 is the end of the log.
        if (previewed.stream().anyMatch(trim -> trim.newStartOffset() < 0)
                || previewed.stream().map(PartitionTrim::partition).distinct().count()
                        < previewed.size()) {
            throw ApiException.invalid("'previewed' must be the 'partitions' of a preview.");
        }
        return new TrimPlan(topic, previewed, new TreeSet<>(ClusterRequests.BY_NAME));
    }

    /// DeleteRecords rejects these topics without a message, and a preview must do so too.
    private static void requireDeletable(String name, ManagedCluster.Topic topic, String policy) {
        if (topic.isInternal()) {
            throw ApiException.of(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    "%s is an internal topic; its records cannot be deleted.".formatted(name));
        }
        if (policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                && !policy.contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
            throw ApiException.of(
                    Errors.POLICY_VIOLATION,
                    "Topic %s is only compacted (cleanup.policy=compact), so it must keep the latest value of each key. Produce tombstones, or set cleanup.policy=compact,delete, which also applies retention.ms and retention.bytes."
                            .formatted(name));
        }
    }

    /// Returns the new start offsets of the partitions that have records to delete.
    public Map<TopicPartition, Long> changes() {
        return partitions.stream()
                .filter(trim -> trim.newStartOffset() > trim.startOffset())
                .collect(
                        Collectors.toMap(
                                trim -> new TopicPartition(topic, trim.partition()),
                                PartitionTrim::newStartOffset));
    }

    /// Deletes the records, and returns the partitions that have not confirmed it.
    public NavigableMap<TopicPartition, ApiException> execute(ManagedCluster cluster) {
        var changes = changes();
        var results =
                new ClusterRequests(cluster)
                        .<Long>toLeaders(
                                changes.keySet(),
                                (leader, led, deleted) -> {
                                    var response =
                                            cluster.send(
                                                    leader,
                                                    request(led, changes),
                                                    DELETE_RECORDS_VERSION,
                                                    DeleteRecordsResponseData.class);
                                    for (var each : response.topics().find(topic).partitions()) {
                                        deleted.add(
                                                new TopicPartition(topic, each.partitionIndex()),
                                                each.errorCode(),
                                                each.lowWatermark());
                                    }
                                });
        var failures = results.failures();
        failures.replaceAll((_, failure) ->
                failure.is(Errors.POLICY_VIOLATION)
                        ? ApiException.of(
                                Errors.POLICY_VIOLATION,
                                "The topic has cleanup.policy=compact, or is a copy that a link fills, or the cluster is not the primary of its pair.")
                        : failure);
        results.offline()
                .forEach(partition -> failures.put(partition, ClusterRequests.noLeader(partition)));
        return failures;
    }

    private DeleteRecordsRequestData request(
            List<TopicPartition> led, Map<TopicPartition, Long> changes) {
        var deletion = new DeleteRecordsTopic().setName(topic);
        for (var partition : led) {
            deletion.partitions()
                    .add(
                            new DeleteRecordsPartition()
                                    .setPartitionIndex(partition.partition())
                                    .setOffset(Objects.requireNonNull(changes.get(partition))));
        }
        return new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(deletion));
    }
}
