package io.moldau.broker.api.txn;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.log.AppendResult;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePSet;

/// `WriteTxnMarkers`, API key 27, versions 1–2. Nodes do not send it to each other.
/// `kafka-transactions abort` uses it to end a hanging transaction in a partition.
///
/// A transaction that is still open is aborted in all its partitions, because a marker in only one
/// partition would break atomicity.
public record WriteTxnMarkersHandler(
        ReplicaManager replicaManager, TransactionCoordinator transactions)
        implements RequestHandler<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> {
    @Override
    public CompletableFuture<WriteTxnMarkersResponseData> handle(
            RequestContext context, WriteTxnMarkersRequestData request) {
        return Futures.inOrder(request.markers().stream().map(this::write).toList())
                .thenApply(results -> new WriteTxnMarkersResponseData().setMarkers(results));
    }

    private CompletableFuture<WritableTxnMarkerResult> write(WritableTxnMarker marker) {
        var topics = new ArrayList<CompletableFuture<WritableTxnMarkerTopicResult>>();
        for (var topic : marker.topics()) {
            topics.add(
                    Futures.inOrder(
                                    topic.partitionIndexes().stream()
                                            .map(index ->
                                                    write(
                                                            marker,
                                                            new TopicPartition(
                                                                    topic.name(), index)))
                                            .toList())
                            .thenApply(results ->
                                    new WritableTxnMarkerTopicResult()
                                            .setName(topic.name())
                                            .setPartitions(results)));
        }
        return Futures.inOrder(topics)
                .thenApply(results ->
                        new WritableTxnMarkerResult()
                                .setProducerId(marker.producerId())
                                .setTopics(results));
    }

    private boolean mayWriteTo(TransactionImage transaction, TopicPartition name) {
        var topic = replicaManager.image().topic(name.topic());
        return topic != null
                && transaction.mayWriteTo(List.of(new PartitionId(topic.id(), name.partition())));
    }

    private CompletableFuture<WritableTxnMarkerPartitionResult> write(
            WritableTxnMarker marker, TopicPartition name) {
        if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
            return CompletableFuture.completedFuture(result(name, Errors.INVALID_PRODUCER_EPOCH));
        }
        var producer = new ProducerEpoch(marker.producerId(), marker.producerEpoch());
        var transaction = replicaManager.image().transactions().byProducerId(marker.producerId());
        if (transaction != null
                && transaction.producer().equals(producer)
                && (transaction.open() != null || mayWriteTo(transaction, name))) {
            return marker.transactionResult()
                    ? CompletableFuture.completedFuture(result(name, Errors.INVALID_TXN_STATE))
                    : abort(transaction, name).thenApply(error -> result(name, error));
        }
        return switch (replicaManager.findLeader(name, -1)) {
            case PartitionLookup.Unavailable(var error, _, _) ->
                    CompletableFuture.completedFuture(result(name, error));
            case PartitionLookup.Found(var partition) -> {
                var ended =
                        new DecidedTransaction(
                                "",
                                producer,
                                producer.epoch(),
                                marker.transactionResult(),
                                HashTreePSet.empty());
                var written = new CompletableFuture<AppendResult>();
                partition
                        .shard()
                        .execute(() ->
                                partition.writeMarker(
                                        ended, marker.coordinatorEpoch(), written::complete));
                yield written.thenApply(appendResult ->
                        result(
                                name,
                                appendResult instanceof AppendResult.Rejected refused
                                        ? refused.error()
                                        : Errors.NONE));
            }
        };
    }

    private CompletableFuture<Errors> abort(TransactionImage transaction, TopicPartition name) {
        var topic = replicaManager.image().topic(name.topic());
        if (topic == null || !topic.hasPartition(name.partition())) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        var role = transactions.asLeaderOf(List.of(new PartitionId(topic.id(), name.partition())));
        return role == null
                ? CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER)
                : transactions.abort(role, transaction).thenApply(TransactionErrors::of);
    }

    private static WritableTxnMarkerPartitionResult result(TopicPartition name, Errors error) {
        return new WritableTxnMarkerPartitionResult()
                .setPartitionIndex(name.partition())
                .setErrorCode(error.code());
    }

    @Override
    public WriteTxnMarkersResponseData errorResponse(
            WriteTxnMarkersRequestData request, Errors error, String message) {
        var response = new WriteTxnMarkersResponseData();
        for (var marker : request.markers()) {
            var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            for (var topic : marker.topics()) {
                result.topics()
                        .add(
                                new WritableTxnMarkerTopicResult()
                                        .setName(topic.name())
                                        .setPartitions(
                                                topic.partitionIndexes().stream()
                                                        .map(index ->
                                                                result(
                                                                        new TopicPartition(
                                                                                topic.name(),
                                                                                index),
                                                                        error))
                                                        .toList()));
            }
            response.markers().add(result);
        }
        return response;
    }
}
