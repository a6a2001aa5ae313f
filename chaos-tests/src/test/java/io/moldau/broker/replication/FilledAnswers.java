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
record FilledAnswers(RequestHandler<FetchRequestData, FetchResponseData> production)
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
                .thenCompose(answer -> {
                    int left = request.maxBytes() - bytesIn(answer);
                    for (var topic : request.topics()) {
                        for (var asked : topic.partitions()) {
                            var empty = emptyIn(answer, asked.partition());
                            if (empty != null && left > 0 && left < request.maxBytes()) {
                                int room = Math.min(left, asked.partitionMaxBytes());
                                return production
                                        .handle(context, alone(request, topic, asked))
                                        .thenApply(more -> fill(answer, empty, more, room));
                            }
                        }
                    }
                    return CompletableFuture.completedFuture(answer);
                });
    }

    private static int bytesIn(FetchResponseData answer) {
        int bytes = 0;
        for (var topic : answer.responses()) {
            for (var found : topic.partitions()) {
                bytes += found.records().sizeInBytes();
            }
        }
        return bytes;
    }

    private static PartitionData emptyIn(FetchResponseData answer, int partition) {
        for (var topic : answer.responses()) {
            for (var found : topic.partitions()) {
                if (found.partitionIndex() == partition && found.records().sizeInBytes() == 0) {
                    return found;
                }
            }
        }
        return null;
    }

    private static FetchRequestData alone(
            FetchRequestData request, FetchTopic topic, FetchPartition asked) {
        var only = topic.duplicate().setPartitions(List.of(asked));
        return request.duplicate()
                .setSessionId(0)
                .setSessionEpoch(WITHOUT_SESSION)
                .setMaxWaitMs(0)
                .setForgottenTopicsData(List.of())
                .setTopics(List.of(only));
    }

    private static FetchResponseData fill(
            FetchResponseData answer, PartitionData empty, FetchResponseData more, int room) {
        var found = more.responses().getFirst().partitions().getFirst();
        if (found.records() instanceof RecordPayload payload) {
            var bytes = ByteBuffer.allocate(Math.min(payload.sizeInBytes(), room));
            payload.readFully(bytes);
            payload.release();
            empty.setRecords(MemoryRecords.readableRecords(bytes.flip()));
        }
        return answer;
    }

    @Override
    public FetchResponseData errorResponse(FetchRequestData request, Errors error, String message) {
        return production.errorResponse(request, error, message);
    }
}
