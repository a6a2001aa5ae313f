package io.moldau.broker.replication;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A faulty Fetch handler that fills the remaining space of the production handler's response with
/// a prefix of another partition's records.
record PartialBatchFetchHandler(RequestHandler<FetchRequestData, FetchResponseData> production)
        implements RequestHandler<FetchRequestData, FetchResponseData> {
    private static final int WITHOUT_SESSION = -1;

    @Override
    public ApiKeys key() {
        return production.key();
    }

    @Override
    public CompletableFuture<FetchResponseData> handle(
            RequestContext context, FetchRequestData request) {
        return production
                .handle(context, request)
                .thenCompose(response -> {
                    int remainingBytes = request.maxBytes() - bytesIn(response);
                    for (var topic : request.topics()) {
                        for (var fetchPartition : topic.partitions()) {
                            var empty = emptyIn(response, fetchPartition.partition());
                            if (empty != null
                                    && remainingBytes > 0
                                    && remainingBytes < request.maxBytes()) {
                                int limitBytes =
                                        Math.min(
                                                remainingBytes, fetchPartition.partitionMaxBytes());
                                return production
                                        .handle(
                                                context,
                                                singlePartitionRequest(
                                                        request, topic, fetchPartition))
                                        .thenApply(more -> fill(response, empty, more, limitBytes));
                            }
                        }
                    }
                    return CompletableFuture.completedFuture(response);
                });
    }

    private static int bytesIn(FetchResponseData response) {
        int bytes = 0;
        for (var topic : response.responses()) {
            for (var partitionData : topic.partitions()) {
                bytes += partitionData.records().sizeInBytes();
            }
        }
        return bytes;
    }

    private static PartitionData emptyIn(FetchResponseData response, int partition) {
        for (var topic : response.responses()) {
            for (var partitionData : topic.partitions()) {
                if (partitionData.partitionIndex() == partition
                        && partitionData.records().sizeInBytes() == 0) {
                    return partitionData;
                }
            }
        }
        return null;
    }

    private static FetchRequestData singlePartitionRequest(
            FetchRequestData request, FetchTopic topic, FetchPartition fetchPartition) {
        var only = topic.duplicate().setPartitions(List.of(fetchPartition));
        return request.duplicate()
                .setSessionId(0)
                .setSessionEpoch(WITHOUT_SESSION)
                .setMaxWaitMs(0)
                .setForgottenTopicsData(List.of())
                .setTopics(List.of(only));
    }

    private static FetchResponseData fill(
            FetchResponseData response,
            PartitionData empty,
            FetchResponseData more,
            int limitBytes) {
        var partitionData = more.responses().getFirst().partitions().getFirst();
        if (partitionData.records() instanceof RecordPayload payload) {
            var bytes = ByteBuffer.allocate(Math.min(payload.sizeInBytes(), limitBytes));
            payload.readFully(bytes);
            payload.release();
            empty.setRecords(MemoryRecords.readableRecords(bytes.flip()));
        }
        return response;
    }

    @Override
    public FetchResponseData errorResponse(FetchRequestData request, Errors error, String message) {
        return production.errorResponse(request, error, message);
    }
}
