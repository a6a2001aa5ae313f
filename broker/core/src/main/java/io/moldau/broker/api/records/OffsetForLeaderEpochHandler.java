package io.moldau.broker.api.records;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.PartitionTier;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.log.EpochEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// `OffsetForLeaderEpoch`, API key 23, versions 2–4.
///
/// Returns the end offset of a leader epoch, with which a consumer detects log truncation
/// (KIP-320).
///
/// - v3: the replica id, which distinguishes consumers from followers
/// - v4: flexible versions
public record OffsetForLeaderEpochHandler(ReplicaManager replicaManager)
        implements RequestHandler<
                OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData> {
    @Override
    public CompletableFuture<OffsetForLeaderEpochResponseData> handle(
            RequestContext context, OffsetForLeaderEpochRequestData request) {
        var response = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<?>> futures = new ArrayList<>();
        for (var topic : request.topics()) {
            var result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            response.topics().add(result);
            for (var requested : topic.partitions()) {
                var partitionResult = new EpochEndOffset().setPartition(requested.partition());
                result.partitions().add(partitionResult);
                futures.add(
                        find(
                                new TopicPartition(topic.topic(), requested.partition()),
                                requested,
                                partitionResult));
            }
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ -> response);
    }

    private CompletableFuture<?> find(
            TopicPartition name,
            OffsetForLeaderPartition requested,
            EpochEndOffset partitionResult) {
        return switch (replicaManager.findLeader(name, requested.currentLeaderEpoch())) {
            case PartitionLookup.Found(var partition) ->
                    CompletableFuture.completedFuture(requested.leaderEpoch())
                            .thenComposeAsync(epoch -> findIn(partition, epoch), partition::execute)
                            .handle((end, failure) ->
                                    failure == null
                                            ? partitionResult
                                                    .setLeaderEpoch(end.epoch())
                                                    .setEndOffset(end.endOffset())
                                            : partitionResult.setErrorCode(
                                                    PartitionTier.errorOf(failure).code()));
            case PartitionLookup.Unavailable(var error, _, _) -> {
                partitionResult.setErrorCode(error.code());
                yield CompletableFuture.completedFuture(null);
            }
        };
    }

    private static CompletableFuture<EpochEnd> findIn(Partition partition, int leaderEpoch) {
        return partition.queryAsLeader(
                log ->
                        partition
                                .tier()
                                .visibleEndFor(
                                        log, leaderEpoch, partition.leadership().leaderEpoch()),
                error -> CompletableFuture.failedFuture(error.exception()));
    }

    @Override
    public OffsetForLeaderEpochResponseData errorResponse(
            OffsetForLeaderEpochRequestData request, Errors error, String message) {
        var response = new OffsetForLeaderEpochResponseData();
        for (var topic : request.topics()) {
            var result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            for (var requested : topic.partitions()) {
                result.partitions()
                        .add(
                                new EpochEndOffset()
                                        .setPartition(requested.partition())
                                        .setErrorCode(error.code()));
            }
            response.topics().add(result);
        }
        return response;
    }
}
