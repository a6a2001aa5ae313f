package io.moldau.broker.api.txn;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RepeatedTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;

/// `AddPartitionsToTxn`, API key 24, versions 0–5.
///
/// Clients older than Kafka 4.0 send it before they write to a partition; newer clients add
/// partitions implicitly by producing (KIP-890). Either all partitions are added to the
/// transaction, or none.
///
/// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH (KIP-588)
/// - v3: flexible versions
/// - v4: batches of transactions and the verify-only mode; used by brokers
public record AddPartitionsToTxnHandler(
        TransactionCoordinator transactions, MetadataAccess metadata)
        implements RequestHandler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> {
    private static final short FENCED_VERSION = 2;
    private static final short BATCH_VERSION = 4;

    @Override
    public CompletableFuture<AddPartitionsToTxnResponseData> handle(
            RequestContext context, AddPartitionsToTxnRequestData request) {
        if (context.apiVersion() < BATCH_VERSION) {
            var producer =
                    new ProducerEpoch(
                            request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
            return add(
                            context,
                            request.v3AndBelowTransactionalId(),
                            producer,
                            request.v3AndBelowTopics(),
                            false)
                    .thenApply(topics ->
                            new AddPartitionsToTxnResponseData()
                                    .setResultsByTopicV3AndBelow(topics));
        }
        var results = new ArrayList<CompletableFuture<AddPartitionsToTxnResult>>();
        for (var transaction : request.transactions()) {
            results.add(
                    add(
                                    context,
                                    transaction.transactionalId(),
                                    new ProducerEpoch(
                                            transaction.producerId(), transaction.producerEpoch()),
                                    transaction.topics(),
                                    transaction.verifyOnly())
                            .thenApply(topics ->
                                    new AddPartitionsToTxnResult()
                                            .setTransactionalId(transaction.transactionalId())
                                            .setTopicResults(topics)));
        }
        return Futures.inOrder(results)
                .thenApply(all -> {
                    var response = new AddPartitionsToTxnResponseData();
                    all.forEach(response.resultsByTransaction()::add);
                    return response;
                });
    }

    private CompletableFuture<AddPartitionsToTxnTopicResultCollection> add(
            RequestContext context,
            String transactionalId,
            ProducerEpoch producer,
            AddPartitionsToTxnTopicCollection topics,
            boolean verifyOnly) {
        var image = metadata.image();
        var partitions = new ArrayList<PartitionId>();
        boolean allExist = true;
        for (var topic : topics) {
            for (int index : topic.partitions()) {
                if (image.partition(topic.name(), index) == null) {
                    allExist = false;
                } else {
                    partitions.add(new PartitionId(image.topic(topic.name()).id(), index));
                }
            }
        }
        if (!allExist) {
            return CompletableFuture.completedFuture(
                    results(
                            distinct(topics),
                            (topic, index) -> missingPartitionError(image, topic, index)));
        }
        var added =
                verifyOnly
                        ? transactions.asCoordinator(
                                transactionalId, _ -> verify(transactionalId, producer, partitions))
                        : transactions.addToTransaction(
                                transactionalId,
                                producer,
                                partitions,
                                List.of(),
                                context.producerRequest());
        return added.thenApply(outcome -> {
            var versionedError =
                    TransactionErrors.forVersion(
                            FENCED_VERSION, context, TransactionErrors.of(outcome));
            return results(topics, (_, _) -> versionedError);
        });
    }

    private CompletableFuture<Outcome> verify(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions
                .barrier()
                .thenApply(_ -> {
                    var transaction = metadata.image().transactions().get(transactionalId);
                    if (transaction == null
                            || transaction.producer().producerId() != producer.producerId()) {
                        return new Outcome.Rejected(
                                Errors.INVALID_PRODUCER_ID_MAPPING,
                                "The producer id does not belong to the transactional id.");
                    }
                    if (!transaction.producer().equals(producer)) {
                        return new Outcome.Rejected(
                                Errors.PRODUCER_FENCED,
                                "The transactional id has another producer epoch.");
                    }
                    return transactions.includes(producer, partitions)
                            ? new Outcome.Done()
                            : new Outcome.Rejected(
                                    Errors.TRANSACTION_ABORTABLE,
                                    "A partition is not part of the transaction.");
                });
    }

    private static Errors missingPartitionError(ClusterImage image, String topic, int index) {
        return image.partition(topic, index) == null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.OPERATION_NOT_ATTEMPTED;
    }

    /// As in Kafka, each partition is listed once if one of them is unknown or denied.
    private static List<AddPartitionsToTxnTopic> distinct(
            AddPartitionsToTxnTopicCollection topics) {
        return RepeatedTopics.distinctPartitions(
                        topics,
                        AddPartitionsToTxnTopic::name,
                        AddPartitionsToTxnTopic::partitions,
                        Integer::intValue)
                .entrySet()
                .stream()
                .map(topic ->
                        new AddPartitionsToTxnTopic()
                                .setName(topic.getKey())
                                .setPartitions(topic.getValue()))
                .toList();
    }

    private static AddPartitionsToTxnTopicResultCollection results(
            Collection<AddPartitionsToTxnTopic> topics,
            BiFunction<String, Integer, Errors> errors) {
        var results = new AddPartitionsToTxnTopicResultCollection();
        for (AddPartitionsToTxnTopic topic : topics) {
            var result = new AddPartitionsToTxnTopicResult().setName(topic.name());
            for (int index : topic.partitions()) {
                result.resultsByPartition()
                        .add(
                                new AddPartitionsToTxnPartitionResult()
                                        .setPartitionIndex(index)
                                        .setPartitionErrorCode(
                                                errors.apply(topic.name(), index).code()));
            }
            results.add(result);
        }
        return results;
    }

    @Override
    public AddPartitionsToTxnResponseData errorResponse(
            AddPartitionsToTxnRequestData request, Errors error, String message) {
        var response = new AddPartitionsToTxnResponseData().setErrorCode(error.code());
        if (request.transactions().isEmpty()) {
            var topics = request.v3AndBelowTopics();
            return response.setResultsByTopicV3AndBelow(
                    results(
                            error == Errors.OPERATION_NOT_ATTEMPTED ? distinct(topics) : topics,
                            (_, _) -> error));
        }
        for (AddPartitionsToTxnTransaction transaction : request.transactions()) {
            response.resultsByTransaction()
                    .add(
                            new AddPartitionsToTxnResult()
                                    .setTransactionalId(transaction.transactionalId())
                                    .setTopicResults(
                                            results(transaction.topics(), (_, _) -> error)));
        }
        return response;
    }
}
