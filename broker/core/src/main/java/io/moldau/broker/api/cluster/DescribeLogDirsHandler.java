package io.moldau.broker.api.cluster;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeLogDirs`, API key 35, versions 1–5.
///
/// - v3: a top-level error code
/// - v4: the total and usable bytes of each directory's volume (KIP-827)
/// - v5: whether a directory is cordoned (KIP-1066); also true if its disk is nearly full
///
/// A directory whose disk has failed has the error `KAFKA_STORAGE_ERROR`, and one whose disk hangs
/// has `REQUEST_TIMED_OUT`.
///
/// A null topic list means all topics. A replica that is being moved is also listed in its target
/// directory, as a future replica. Its offset lag is -1 while the move waits for earlier ones.
public record DescribeLogDirsHandler(LogDirs directories)
        implements RequestHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {
    @Override
    public CompletableFuture<DescribeLogDirsResponseData> handle(
            RequestContext context, DescribeLogDirsRequestData request) {
        return directories
                .describe(partitionFilter(request))
                .thenApply(views ->
                        new DescribeLogDirsResponseData()
                                .setResults(
                                        views.stream()
                                                .map(DescribeLogDirsHandler::result)
                                                .toList()));
    }

    private static Predicate<TopicPartition> partitionFilter(DescribeLogDirsRequestData request) {
        var topics = request.topics();
        if (topics == null) {
            return _ -> true;
        }
        var requested = new HashSet<TopicPartition>();
        for (var topic : topics) {
            topic.partitions()
                    .forEach(index -> requested.add(new TopicPartition(topic.topic(), index)));
        }
        return requested::contains;
    }

    private static DescribeLogDirsResult result(LogDirs.View view) {
        var topics = new TreeMap<String, TreeMap<Integer, DescribeLogDirsPartition>>();
        view.partitions()
                .forEach((name, bytes) ->
                        topics.computeIfAbsent(name.topic(), _ -> new TreeMap<>())
                                .put(name.partition(), partition(name.partition(), bytes)));
        view.futures()
                .forEach((name, future) ->
                        topics.computeIfAbsent(name.topic(), _ -> new TreeMap<>())
                                .put(
                                        name.partition(),
                                        partition(name.partition(), future.sizeBytes())
                                                .setIsFutureKey(true)
                                                .setOffsetLag(future.offsetLag())));
        var result =
                new DescribeLogDirsResult()
                        .setLogDir(view.path())
                        .setErrorCode(view.error().code())
                        .setIsCordoned(view.cordoned())
                        .setTotalBytes(view.totalBytes())
                        .setUsableBytes(view.usableBytes());
        topics.forEach((name, partitions) ->
                result.topics()
                        .add(
                                new DescribeLogDirsTopic()
                                        .setName(name)
                                        .setPartitions(List.copyOf(partitions.values()))));
        return result;
    }

    private static DescribeLogDirsPartition partition(int index, long bytes) {
        return new DescribeLogDirsPartition().setPartitionIndex(index).setPartitionSize(bytes);
    }

    @Override
    public DescribeLogDirsResponseData errorResponse(
            DescribeLogDirsRequestData request, Errors error, String message) {
        return new DescribeLogDirsResponseData().setErrorCode(error.code()).setResults(List.of());
    }
}
