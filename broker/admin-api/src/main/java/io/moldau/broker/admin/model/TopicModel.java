package io.moldau.broker.admin.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Topics, their partitions and their configuration. A size, offset or rate is null while it is
/// unknown, for example because a leader is unavailable.
public final class TopicModel {
    private TopicModel() {}

    /// @param internal whether to include topics such as `__consumer_offsets`
    public record TopicsRequest(PageQuery page, boolean internal) {}

    public record TopicRequest(String topic) {}

    public record DeleteTopicRequest(String topic, @Nullable String topicId)
            implements TopicAction {}

    public record TopicListRequest(String topic, PageQuery page) {}

    /// @param sizeBytes the size of one copy: the sum of the leaders' logs
    /// @param link the cluster link that copies the topic
    /// @param remoteBytes the size in the object store; null unless the topic is tiered
    public record TopicSummary(
            String name,
            String id,
            boolean internal,
            int partitions,
            int replicationFactor,
            int offlinePartitions,
            int underReplicatedPartitions,
            String cleanupPolicy,
            @Nullable Long sizeBytes,
            @Nullable Double recordsInPerSecond,
            @Nullable Double bytesInPerSecond,
            @Nullable Double bytesOutPerSecond,
            @Nullable String link,
            @Nullable Long remoteBytes) {}

    /// A partition of a tiered topic. The records from `startOffset` to `tieredEndOffset` are in
    /// the object store, and those from `localStartOffset` on are on the leader's disk.
    ///
    /// @param uploadLagSegments the closed segments that are not uploaded, like `uploadLagBytes`
    /// @param problem why the uploads or deletions do not proceed
    public record PartitionTiers(
            int partition,
            @Exact @Nullable Long startOffset,
            @Exact @Nullable Long localStartOffset,
            @Exact long tieredEndOffset,
            @Nullable Long localBytes,
            long remoteBytes,
            long remoteSegments,
            @Nullable Integer uploadLagSegments,
            @Nullable Long uploadLagBytes,
            @Nullable String problem) {}

    /// A node's requests to the object store since its start, including retries.
    ///
    /// @param operation `put`, `get`, `delete` or `list`
    public record StoreRequests(
            int node, String operation, long requests, long errors, long bytes) {}

    /// @param endOffset the high watermark
    public record TopicPartitionState(
            int partition,
            @Nullable Integer leader,
            int leaderEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> adding,
            List<Integer> removing,
            @Exact @Nullable Long startOffset,
            @Exact @Nullable Long endOffset,
            @Nullable Long sizeBytes) {}

    /// @param value null if it is sensitive or has no value
    /// @param source such as `dynamic_topic_config`, `static_broker_config` or `default_config`
    /// @param synonyms the values of all sources, in order of precedence
    public record TopicConfig(
            String name,
            @Nullable String value,
            String source,
            String type,
            boolean readOnly,
            boolean sensitive,
            @Nullable String documentation,
            List<ConfigSynonym> synonyms) {}

    public record ConfigSynonym(String name, @Nullable String value, String source) {}

    /// @param reset the names of the overrides to remove
    /// @param deleteRecords confirms a change that deletes stored records
    public record AlterTopicConfigsRequest(
            String topic,
            Map<String, String> set,
            List<String> reset,
            @Nullable String topicId,
            boolean deleteRecords)
            implements TopicAction {
        public AlterTopicConfigsRequest(String topic, Map<String, String> set, List<String> reset) {
            this(topic, set, reset, null, false);
        }
    }

    /// @param partitions null for the cluster's default, as for `replicationFactor`
    public record CreateTopicRequest(
            String name,
            @Nullable Integer partitions,
            @Nullable Integer replicationFactor,
            Map<String, String> configs) {}

    /// @param count the new total number of partitions
    public record CreatePartitionsRequest(String topic, int count, @Nullable String topicId)
            implements TopicAction {}

    /// `TIME` is the first record at or after a time, and `END` is the high watermark.
    public enum TrimTarget {
        OFFSET,
        TIME,
        END
    }

    /// Deletes the records before a position.
    ///
    /// @param offset required for `OFFSET`
    /// @param timestampMs required for `TIME`
    /// @param partition null for all partitions
    /// @param execute false to preview the result
    /// @param previewed the `partitions` of a preview, to delete exactly those records
    public record TrimRequest(
            String topic,
            TrimTarget before,
            @Exact @Nullable Long offset,
            @Nullable Long timestampMs,
            @Nullable Integer partition,
            boolean execute,
            @Nullable String topicId,
            List<PartitionTrim> previewed)
            implements TopicAction {
        public TrimRequest(
                String topic,
                TrimTarget before,
                @Nullable Long offset,
                @Nullable Long timestampMs,
                @Nullable Integer partition,
                boolean execute) {
            this(topic, before, offset, timestampMs, partition, execute, null, List.of());
        }
    }

    public record Trim(boolean executed, List<PartitionTrim> partitions) {}

    public record PartitionTrim(
            int partition,
            @Exact long startOffset,
            @Exact long newStartOffset,
            @Exact long endOffset) {}

    /// An idempotent or transactional producer's state in one partition.
    ///
    /// @param transactionStartOffset the first offset of its open transaction
    public record TopicProducer(
            int partition,
            @Exact long producerId,
            int producerEpoch,
            @Nullable String transactionalId,
            int lastSequence,
            long lastTimestampMs,
            @Exact @Nullable Long transactionStartOffset) {}

    /// A segment of a replica. The timestamps are null if it is empty.
    ///
    /// @param next what happens next: `kept`, `closed`, `uploaded`, `deleted` or `compacted`
    /// @param dueMs when it happens; null if time alone does not cause it
    /// @param tier null unless the topic is tiered: `local`, `both` for an uploaded segment, or
    ///   `remote` for the one item that stands for all segments in the object store
    public record TopicSegment(
            int node,
            int partition,
            boolean leader,
            @Exact long baseOffset,
            @Exact long endOffset,
            long sizeBytes,
            @Nullable Long firstTimestampMs,
            @Nullable Long lastTimestampMs,
            @Nullable Long ageMs,
            boolean active,
            String next,
            @Nullable Long dueMs,
            String reason,
            @Nullable String tier) {}

    /// @param replicas whether to include the segments of followers
    public record SegmentsRequest(String topic, boolean replicas, PageQuery page) {}
}
