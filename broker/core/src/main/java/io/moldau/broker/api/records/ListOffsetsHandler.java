package io.moldau.broker.api.records;

import io.moldau.broker.api.RepeatedTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.PartitionTier;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// `ListOffsets`, API key 2, versions 1–11.
///
/// - v2: isolation level: the latest offset is the last stable offset or the high watermark
/// - v4: the current leader epoch, which detects a stale leader (KIP-320)
/// - v5: OFFSET_NOT_AVAILABLE while a new leader does not know its high watermark (KIP-207)
/// - v6: flexible versions
/// - v7: the offset with the largest timestamp (KIP-734)
/// - v8: the earliest local offset (KIP-405)
/// - v9: the last tiered offset (KIP-1005), and in v11 the earliest offset pending upload
///   (KIP-1023); neither exists unless the topic is tiered
public record ListOffsetsHandler(ReplicaManager replicaManager)
        implements RequestHandler<ListOffsetsRequestData, ListOffsetsResponseData> {
    private static final byte READ_COMMITTED = 1;

    /// The partitions of a larger request wait for turns of their shards.
    private static final int PARTITIONS_AT_ONCE_MAX = 64;

    private static final short FIRST_WITH_EPOCHS = 4;
    private static final short FIRST_WITH_NOT_AVAILABLE = 5;

    /// The first version that supports each special timestamp. Other negative timestamps are
    /// invalid.
    private static final Map<Long, Integer> SPECIAL_TIMESTAMP_MIN_VERSIONS =
            Map.of(
                    ListOffsetsRequest.LATEST_TIMESTAMP, 1,
                    ListOffsetsRequest.EARLIEST_TIMESTAMP, 1,
                    ListOffsetsRequest.MAX_TIMESTAMP, 7,
                    ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8,
                    ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9,
                    ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11);

    @Override
    public CompletableFuture<ListOffsetsResponseData> handle(
            RequestContext context, ListOffsetsRequestData request) {
        var occurrences = new HashMap<TopicPartition, Integer>();
        for (var topic : request.topics()) {
            for (var query : topic.partitions()) {
                var name = new TopicPartition(topic.name(), query.partitionIndex());
                occurrences.merge(name, 1, Integer::sum);
                if (query.timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
                    context.connection().onEarliestOffsetLookup();
                }
            }
        }
        var response = new ListOffsetsResponseData();
        var futures = new ArrayList<CompletableFuture<ListOffsetsPartitionResponse>>();
        var topics =
                RepeatedTopics.distinctPartitions(
                        request.topics(),
                        ListOffsetsTopic::name,
                        ListOffsetsTopic::partitions,
                        ListOffsetsPartition::partitionIndex);
        for (var topic : topics.entrySet()) {
            response.topics().add(new ListOffsetsTopicResponse().setName(topic.getKey()));
            for (var query : topic.getValue()) {
                var name = new TopicPartition(topic.getKey(), query.partitionIndex());
                var error = errorOf(query, context.apiVersion(), occurrences.get(name));
                futures.add(
                        error == Errors.NONE
                                ? listOffset(
                                        name,
                                        query,
                                        request.isolationLevel() == READ_COMMITTED,
                                        occurrences.size() > PARTITIONS_AT_ONCE_MAX)
                                : CompletableFuture.completedFuture(partitionError(query, error)));
            }
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var next = futures.iterator();
                    for (var topic : response.topics()) {
                        for (var _ : topics.get(topic.name())) {
                            topic.partitions()
                                    .add(forVersion(context.apiVersion(), next.next().join()));
                        }
                    }
                    return response;
                });
    }

    /// Rejects duplicate partitions, because the client matches the results by partition.
    private static Errors errorOf(ListOffsetsPartition query, short version, int occurrences) {
        if (occurrences > 1) {
            return Errors.INVALID_REQUEST;
        }
        return isSupported(query.timestamp(), version) ? Errors.NONE : Errors.UNSUPPORTED_VERSION;
    }

    private static boolean isSupported(long timestamp, short version) {
        return timestamp >= 0
                || version
                        >= SPECIAL_TIMESTAMP_MIN_VERSIONS.getOrDefault(
                                timestamp, Integer.MAX_VALUE);
    }

    /// Adapts the result to older versions, which librdkafka uses, for example. They cannot
    /// serialize a leader epoch, and do not define the error of KIP-207.
    private static ListOffsetsPartitionResponse forVersion(
            short version, ListOffsetsPartitionResponse result) {
        if (version < FIRST_WITH_NOT_AVAILABLE
                && result.errorCode() == Errors.OFFSET_NOT_AVAILABLE.code()) {
            result.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        }
        return version < FIRST_WITH_EPOCHS ? result.setLeaderEpoch(-1) : result;
    }

    private CompletableFuture<ListOffsetsPartitionResponse> listOffset(
            TopicPartition name,
            ListOffsetsPartition query,
            boolean committedOnly,
            boolean inTurn) {
        return switch (replicaManager.findLeader(name, query.currentLeaderEpoch())) {
            case PartitionLookup.Found(var partition) ->
                    awaitRecords(partition, query)
                            .thenComposeAsync(
                                    isCurrent ->
                                            isCurrent
                                                    ? find(partition, query, committedOnly)
                                                    : CompletableFuture.completedFuture(
                                                            partitionError(
                                                                    query,
                                                                    Errors.OFFSET_NOT_AVAILABLE)),
                                    inTurn ? partition::executeInTurn : partition::execute);
            case PartitionLookup.Unavailable(var error, _, _) ->
                    CompletableFuture.completedFuture(partitionError(query, error));
        };
    }

    /// `__consumer_offsets` is written on demand, and a client may read only up to the result.
    private CompletableFuture<Boolean> awaitRecords(
            Partition partition, ListOffsetsPartition query) {
        return partition.name().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                        && needsHighWatermark(query.timestamp())
                ? replicaManager.offsetsTopic().update(partition)
                : CompletableFuture.completedFuture(true);
    }

    private static CompletableFuture<ListOffsetsPartitionResponse> find(
            Partition partition, ListOffsetsPartition query, boolean committedOnly) {
        return partition.queryAsLeader(
                log -> {
                    if (needsHighWatermark(query.timestamp())
                            && !partition.isHighWatermarkCurrent()) {
                        return CompletableFuture.completedFuture(
                                partitionError(query, Errors.OFFSET_NOT_AVAILABLE));
                    }
                    long highWatermark = partition.highWatermark();
                    long end = committedOnly ? log.lastStableOffset(highWatermark) : highWatermark;
                    long pendingStart =
                            query.timestamp() != ListOffsetsRequest.LATEST_TIMESTAMP
                                            && partition.tier().isStartPending(log)
                                    ? partition.tier().startOffset(log)
                                    : -1;
                    return offsetFor(partition, log, end, query.timestamp())
                            .handle((found, failure) ->
                                    failure == null
                                            ? result(query, found, pendingStart)
                                            : partitionError(
                                                    query, PartitionTier.errorOf(failure)));
                },
                error -> CompletableFuture.completedFuture(partitionError(query, error)));
    }

    /// @param pendingStart the start offset if [PartitionTier#isStartPending], otherwise -1
    private static ListOffsetsPartitionResponse result(
            ListOffsetsPartition query, Optional<TimestampOffset> found, long pendingStart) {
        if (found.isPresent() && found.get().offset() == pendingStart) {
            // Some admin clients do not retry OFFSET_NOT_AVAILABLE.
            return partitionError(query, Errors.LEADER_NOT_AVAILABLE);
        }
        var result = new ListOffsetsPartitionResponse().setPartitionIndex(query.partitionIndex());
        found.ifPresent(match ->
                result.setOffset(match.offset())
                        .setTimestamp(match.timestampMs())
                        .setLeaderEpoch(match.leaderEpoch()));
        return result;
    }

    private static CompletableFuture<Optional<TimestampOffset>> offsetFor(
            Partition partition, PartitionLog log, long end, long timestamp) {
        if (timestamp < 0 && timestamp != ListOffsetsRequest.MAX_TIMESTAMP) {
            return CompletableFuture.completedFuture(
                    boundFor(
                            partition.tier(),
                            log,
                            end,
                            partition.leadership().leaderEpoch(),
                            timestamp));
        }
        var found =
                timestamp < 0
                        ? partition.tier().maxTimestamp(log)
                        : partition.tier().offsetForTimestamp(log, timestamp);
        return found.thenApply(record -> record.filter(match -> match.offset() < end));
    }

    /// Returns true if the result depends on the high watermark, which a new leader does not know
    /// at first (KIP-207).
    private static boolean needsHighWatermark(long timestamp) {
        return timestamp == ListOffsetsRequest.LATEST_TIMESTAMP
                || timestamp == ListOffsetsRequest.MAX_TIMESTAMP
                || timestamp >= 0;
    }

    /// @param leaderEpoch the current leader epoch, which starts at the log end offset while it has
    ///   no records
    private static Optional<TimestampOffset> boundFor(
            PartitionTier tier, PartitionLog log, long end, int leaderEpoch, long timestamp) {
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return Optional.of(new TimestampOffset(-1, end, leaderEpoch));
        }
        long start = tier.startOffset(log);
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return Optional.of(new TimestampOffset(-1, start, tier.startEpoch(log, leaderEpoch)));
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            long localStart = Math.max(start, log.logStartOffset());
            return Optional.of(
                    new TimestampOffset(
                            -1, localStart, log.epochOf(localStart).orElse(leaderEpoch)));
        }
        var state = tier.state();
        if (state == null) {
            return Optional.empty();
        }
        if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
            return state.hasNewest()
                    ? Optional.of(
                            new TimestampOffset(
                                    -1, state.getEndOffset() - 1, state.getNewest().getLastEpoch()))
                    : Optional.empty();
        }
        long pending = Math.max(start, state.getEndOffset());
        return Optional.of(
                new TimestampOffset(-1, pending, log.epochOf(pending).orElse(leaderEpoch)));
    }

    private static ListOffsetsPartitionResponse partitionError(
            ListOffsetsPartition query, Errors error) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(query.partitionIndex())
                .setErrorCode(error.code());
    }

    @Override
    public ListOffsetsResponseData errorResponse(
            ListOffsetsRequestData request, Errors error, String message) {
        var response = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var topicResponse = new ListOffsetsTopicResponse().setName(topic.name());
            topic.partitions()
                    .forEach(query -> topicResponse.partitions().add(partitionError(query, error)));
            response.topics().add(topicResponse);
        }
        return response;
    }
}
