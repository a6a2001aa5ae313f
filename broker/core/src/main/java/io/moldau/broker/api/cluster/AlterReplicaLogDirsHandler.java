package io.moldau.broker.api.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.BalancerCommand.SetPinned;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// `AlterReplicaLogDirs`, API key 34, versions 1–2.
///
/// - v2: flexible encoding
///
/// The response means that the move was accepted. DescribeLogDirs shows its progress. If a request
/// names a partition twice, the last directory applies. An accepted partition is pinned, so that
/// the balancer does not undo the move.
///
/// @param mover see [io.moldau.broker.storage.LogDirMover#move]
public record AlterReplicaLogDirsHandler(
        MetadataAccess metadata, BiFunction<TopicPartition, Path, CompletableFuture<Errors>> mover)
        implements RequestHandler<AlterReplicaLogDirsRequestData, AlterReplicaLogDirsResponseData> {
    @Override
    public CompletableFuture<AlterReplicaLogDirsResponseData> handle(
            RequestContext context, AlterReplicaLogDirsRequestData request) {
        var results = new LinkedHashMap<TopicPartition, CompletableFuture<Errors>>();
        targets(request)
                .forEach((partition, directory) ->
                        results.put(partition, move(partition, directory)));
        return CompletableFuture.allOf(results.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> pinAccepted(results))
                .thenApply(_ ->
                        response(results.keySet(), partition -> results.get(partition).join()));
    }

    /// The moves have started, so a pin that is not committed does not fail the request.
    private CompletableFuture<Void> pinAccepted(
            Map<TopicPartition, CompletableFuture<Errors>> results) {
        var image = metadata.image();
        var accepted = new LinkedHashMap<Uuid, List<Integer>>();
        results.forEach((partition, result) -> {
            var topic = image.topic(partition.topic());
            if (topic != null && result.join() == Errors.NONE) {
                accepted.computeIfAbsent(topic.id(), _ -> new ArrayList<>())
                        .add(partition.partition());
            }
        });
        return CompletableFuture.allOf(
                accepted.entrySet().stream()
                        .map(topic ->
                                metadata.submit(
                                        new ChangeBalancer(
                                                new SetPinned(
                                                        topic.getKey(), topic.getValue(), true))))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private static Map<TopicPartition, String> targets(AlterReplicaLogDirsRequestData request) {
        var targets = new LinkedHashMap<TopicPartition, String>();
        for (var directory : request.dirs()) {
            for (var topic : directory.topics()) {
                for (int index : topic.partitions()) {
                    targets.put(new TopicPartition(topic.name(), index), directory.path());
                }
            }
        }
        return targets;
    }

    private CompletableFuture<Errors> move(TopicPartition partition, String directory) {
        if (!Topic.isValid(partition.topic())) {
            return CompletableFuture.completedFuture(Errors.INVALID_TOPIC_EXCEPTION);
        }
        try {
            return mover.apply(partition, Path.of(directory))
                    .thenApply(error ->
                            error == Errors.REPLICA_NOT_AVAILABLE && !exists(partition)
                                    ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                    : error);
        } catch (InvalidPathException _) {
            return CompletableFuture.completedFuture(Errors.LOG_DIR_NOT_FOUND);
        }
    }

    private boolean exists(TopicPartition partition) {
        return metadata.image().partition(partition.topic(), partition.partition()) != null;
    }

    private static AlterReplicaLogDirsResponseData response(
            Collection<TopicPartition> partitions, Function<TopicPartition, Errors> errors) {
        var topics = new LinkedHashMap<String, AlterReplicaLogDirTopicResult>();
        for (var partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(),
                            name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                    .partitions()
                    .add(
                            new AlterReplicaLogDirPartitionResult()
                                    .setPartitionIndex(partition.partition())
                                    .setErrorCode(errors.apply(partition).code()));
        }
        return new AlterReplicaLogDirsResponseData().setResults(List.copyOf(topics.values()));
    }

    @Override
    public AlterReplicaLogDirsResponseData errorResponse(
            AlterReplicaLogDirsRequestData request, Errors error, String message) {
        return response(targets(request).keySet(), _ -> error);
    }
}
