package io.moldau.broker.api.txn;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeTransactions`, API key 65, version 0: returns the producer of a transactional id and
/// the partitions of its open transaction.
public record DescribeTransactionsHandler(
        TransactionCoordinator transactions, MetadataAccess metadata)
        implements RequestHandler<
                DescribeTransactionsRequestData, DescribeTransactionsResponseData> {
    private static final int NONE = -1;

    @Override
    public CompletableFuture<DescribeTransactionsResponseData> handle(
            RequestContext context, DescribeTransactionsRequestData request) {
        return transactions
                .barrier()
                .thenApply(_ -> {
                    var image = metadata.image();
                    return new DescribeTransactionsResponseData()
                            .setTransactionStates(
                                    request.transactionalIds().stream()
                                            .map(id -> describe(id, image))
                                            .toList());
                });
    }

    private TransactionState describe(String transactionalId, ClusterImage image) {
        if (transactionalId.isEmpty()) {
            return transactionError(transactionalId, Errors.INVALID_REQUEST);
        }
        if (transactions.hasOtherCoordinator(transactionalId)) {
            return transactionError(transactionalId, Errors.NOT_COORDINATOR);
        }
        var transaction = image.transactions().get(transactionalId);
        if (transaction == null) {
            return transactionError(transactionalId, Errors.TRANSACTIONAL_ID_NOT_FOUND);
        }
        var state =
                new TransactionState()
                        .setTransactionalId(transactionalId)
                        .setTransactionState(image.transactions().stateOf(transaction))
                        .setTransactionTimeoutMs(transaction.timeoutMs())
                        .setTransactionStartTimeMs(NONE)
                        .setProducerId(transaction.producer().producerId())
                        .setProducerEpoch(transaction.producer().epoch());
        var open = transaction.open();
        if (open != null) {
            state.setTransactionStartTimeMs(open.startedAtMs());
            partitionsOf(transaction, image)
                    .forEach((topic, indexes) ->
                            state.topics()
                                    .add(new TopicData().setTopic(topic).setPartitions(indexes)));
        }
        return state;
    }

    private static Map<String, List<Integer>> partitionsOf(
            TransactionImage transaction, ClusterImage image) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        for (var partition : transaction.open().partitions()) {
            var name = image.topicName(partition.topicId());
            if (name != null) {
                byTopic.computeIfAbsent(name, _ -> new ArrayList<>()).add(partition.partition());
            }
        }
        // Kafka stores offsets in the group's `__consumer_offsets` partition, so that partition is
        // listed.
        transaction.open().offsets().keySet().stream()
                .flatMap(group -> CoordinatorPartition.of(group, image).stream())
                .map(CoordinatorPartition::partition)
                .distinct()
                .forEach(
                        byTopic.computeIfAbsent(
                                        Topic.GROUP_METADATA_TOPIC_NAME, _ -> new ArrayList<>())
                                ::add);
        byTopic.values().removeIf(List::isEmpty);
        byTopic.values().forEach(indexes -> indexes.sort(null));
        return byTopic;
    }

    private static TransactionState transactionError(String transactionalId, Errors error) {
        return new TransactionState()
                .setTransactionalId(transactionalId)
                .setErrorCode(error.code());
    }

    @Override
    public DescribeTransactionsResponseData errorResponse(
            DescribeTransactionsRequestData request, Errors error, String message) {
        return new DescribeTransactionsResponseData()
                .setTransactionStates(
                        request.transactionalIds().stream()
                                .map(id -> transactionError(id, error))
                                .toList());
    }
}
