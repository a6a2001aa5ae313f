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
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeLogDirs`, API key 35, versions 1–5.
///
/// - v3: a top-level error code
/// - v4: the total and usable bytes of each directory's volume (KIP-827)
/// - v5: whether a directory is cordoned (KIP-1066); true if its disk is nearly full
///
/// A directory whose disk has failed has the error `KAFKA_STORAGE_ERROR`.
///
/// A null topic list means all topics. The offset lag is always 0, because replicas are never moved
/// between directories.
public final class DescribeLogDirsHandler
        implements RequestHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {
    private final LogDirs directories;

    public DescribeLogDirsHandler(LogDirs directories) {
        this.directories = directories;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.DESCRIBE_LOG_DIRS;
    }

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
        var topics = new TreeMap<String, TreeMap<Integer, Long>>();
        view.partitions()
                .forEach((name, bytes) ->
                        topics.computeIfAbsent(name.topic(), _ -> new TreeMap<>())
                                .put(name.partition(), bytes));
        var result =
                new DescribeLogDirsResult()
                        .setLogDir(view.path())
                        .setErrorCode(
                                view.failure() == null
                                        ? Errors.NONE.code()
                                        : Errors.KAFKA_STORAGE_ERROR.code())
                        .setIsCordoned(view.full())
                        .setTotalBytes(view.totalBytes())
                        .setUsableBytes(view.usableBytes());
        topics.forEach((name, partitions) ->
                result.topics()
                        .add(
                                new DescribeLogDirsTopic()
                                        .setName(name)
                                        .setPartitions(
                                                partitions.entrySet().stream()
                                                        .map(entry ->
                                                                partition(
                                                                        entry.getKey(),
                                                                        entry.getValue()))
                                                        .toList())));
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
