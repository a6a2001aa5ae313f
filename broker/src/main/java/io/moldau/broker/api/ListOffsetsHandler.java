package io.moldau.broker.api;

import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// `ListOffsets`, API key 2, versions 1–11.
///
/// - v2: isolation level: the latest offset is the last stable offset or the high watermark
/// - v4: the current leader epoch, which detects a stale leader (KIP-320)
/// - v5: OFFSET_NOT_AVAILABLE while a new leader does not know its high watermark (KIP-207)
/// - v6: flexible versions
/// - v7: the offset with the largest timestamp (KIP-734)
/// - v8: the earliest local offset (KIP-405); without tiered storage it equals the earliest offset
/// - v9: the last tiered offset (KIP-1005), and in v11 the earliest offset pending upload
///   (KIP-1023); neither exists without tiered storage
public final class ListOffsetsHandler
        implements RequestHandler<ListOffsetsRequestData, ListOffsetsResponseData> {
    private static final byte READ_COMMITTED = 1;
    private static final short FIRST_WITH_EPOCHS = 4;
    private static final short FIRST_WITH_NOT_AVAILABLE = 5;

    /// The first version that supports each special timestamp. Other negative timestamps are
    /// invalid.
    private static final Map<Long, Integer> SPECIAL_SINCE =
            Map.of(
                    ListOffsetsRequest.LATEST_TIMESTAMP, 1,
                    ListOffsetsRequest.EARLIEST_TIMESTAMP, 1,
                    ListOffsetsRequest.MAX_TIMESTAMP, 7,
                    ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8,
                    ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9,
                    ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11);

    private final Partitions partitions;

    public ListOffsetsHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.LIST_OFFSETS;
    }

    @Override
    public CompletableFuture<ListOffsetsResponseData> handle(
            RequestContext context, ListOffsetsRequestData request) {
        var named = new HashMap<TopicPartition, Integer>();
        for (var topic : request.topics()) {
            for (var query : topic.partitions()) {
                var name = new TopicPartition(topic.name(), query.partitionIndex());
                named.merge(name, 1, Integer::sum);
            }
        }
        var response = new ListOffsetsResponseData();
        var answers = new ArrayList<CompletableFuture<ListOffsetsPartitionResponse>>();
        for (var topic : request.topics()) {
            var topicAnswer = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(topicAnswer);
            for (var query : topic.partitions()) {
                var name = new TopicPartition(topic.name(), query.partitionIndex());
                var error = errorOf(query, context.apiVersion(), named.get(name));
                answers.add(
                        error == Errors.NONE
                                ? answer(name, query, request.isolationLevel() == READ_COMMITTED)
                                : CompletableFuture.completedFuture(refused(query, error)));
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var next = answers.iterator();
                    for (int i = 0; i < request.topics().size(); i++) {
                        var into = response.topics().get(i).partitions();
                        for (var _ : request.topics().get(i).partitions()) {
                            into.add(asOfVersion(context.apiVersion(), next.next().join()));
                        }
                    }
                    return response;
                });
    }

    /// Rejects duplicate partitions, because the client matches the results by partition.
    private static Errors errorOf(ListOffsetsPartition query, short version, int times) {
        if (times > 1) {
            return Errors.INVALID_REQUEST;
        }
        return isUnderstood(query.timestamp(), version) ? Errors.NONE : Errors.UNSUPPORTED_VERSION;
    }

    private static boolean isUnderstood(long timestamp, short version) {
        return timestamp >= 0
                || version >= SPECIAL_SINCE.getOrDefault(timestamp, Integer.MAX_VALUE);
    }

    /// Adapts the result to older versions, which librdkafka uses, for example. They cannot
    /// serialize a leader epoch, and do not define the error of KIP-207.
    private static ListOffsetsPartitionResponse asOfVersion(
            short version, ListOffsetsPartitionResponse answer) {
        if (version < FIRST_WITH_NOT_AVAILABLE
                && answer.errorCode() == Errors.OFFSET_NOT_AVAILABLE.code()) {
            answer.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        }
        return version < FIRST_WITH_EPOCHS ? answer.setLeaderEpoch(-1) : answer;
    }

    private CompletableFuture<ListOffsetsPartitionResponse> answer(
            TopicPartition name, ListOffsetsPartition query, boolean committedOnly) {
        return switch (partitions.leading(name, query.currentLeaderEpoch())) {
            case Lookup.Found(var partition) ->
                    CompletableFuture.supplyAsync(
                            () -> find(partition, query, committedOnly), partition.shard());
            case Lookup.NotHere(var error, _, _) ->
                    CompletableFuture.completedFuture(refused(query, error));
        };
    }

    private static ListOffsetsPartitionResponse find(
            Partition partition, ListOffsetsPartition query, boolean committedOnly) {
        return partition.ask(
                log -> {
                    if (isOfTheEnd(query.timestamp()) && !partition.knowsItsHighWatermark()) {
                        return refused(query, Errors.OFFSET_NOT_AVAILABLE);
                    }
                    long highWatermark = partition.highWatermark();
                    long end = committedOnly ? log.lastStableOffset(highWatermark) : highWatermark;
                    int epoch = partition.leadership().leaderEpoch();
                    var found = offsetFor(log, end, epoch, query.timestamp());
                    var answer =
                            new ListOffsetsPartitionResponse()
                                    .setPartitionIndex(query.partitionIndex());
                    found.ifPresent(at ->
                            answer.setOffset(at.offset())
                                    .setTimestamp(at.timestampMs())
                                    .setLeaderEpoch(at.leaderEpoch()));
                    return answer;
                },
                refused(query, Errors.KAFKA_STORAGE_ERROR));
    }

    /// Returns true if the result depends on the high watermark, which a new leader does not know
    /// at first (KIP-207).
    private static boolean isOfTheEnd(long timestamp) {
        return timestamp == ListOffsetsRequest.LATEST_TIMESTAMP
                || timestamp == ListOffsetsRequest.MAX_TIMESTAMP
                || timestamp >= 0;
    }

    /// @param leaderEpoch the current leader epoch, which starts at the log end offset while it has
    ///     no records
    private static Optional<TimestampOffset> offsetFor(
            PartitionLog log, long end, int leaderEpoch, long timestamp) {
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return Optional.of(new TimestampOffset(-1, end, leaderEpoch));
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP
                || timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            long start = log.logStartOffset();
            return Optional.of(
                    new TimestampOffset(-1, start, log.epochOf(start).orElse(leaderEpoch)));
        }
        if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return log.maxTimestamp().filter(at -> at.offset() < end);
        }
        if (timestamp < 0) {
            return Optional.empty();
        }
        return log.offsetForTimestamp(timestamp).filter(at -> at.offset() < end);
    }

    private static ListOffsetsPartitionResponse refused(ListOffsetsPartition query, Errors error) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(query.partitionIndex())
                .setErrorCode(error.code());
    }

    @Override
    public ListOffsetsResponseData errorResponse(
            ListOffsetsRequestData request, Errors error, String message) {
        var response = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var answer = new ListOffsetsTopicResponse().setName(topic.name());
            topic.partitions().forEach(query -> answer.partitions().add(refused(query, error)));
            response.topics().add(answer);
        }
        return response;
    }
}
