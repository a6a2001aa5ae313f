package io.moldau.broker.txn;

import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Where batches of transactions wait until the partitions that they are for are part of the
/// transaction. Those of one producer pass in the order in which they came; the first of a
/// transaction waits for the metadata, and all others only look.
public final class TransactionGate {
    private final TransactionCoordinator transactions;

    /// What was last let wait, by producer id.
    private final Map<Long, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /// An answer that is on its way, once its request has passed.
    private record Passed<T>(CompletableFuture<T> answer) {}

    public TransactionGate(TransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    /// Calls `pass` when the producer may write, or with the reason why it may not.
    ///
    /// @param joins whether partitions become part of the transaction by this; else they must be,
    ///   or are refused one by one where they are led
    public <T> CompletableFuture<T> enter(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean joins,
            Function<Errors, CompletableFuture<T>> pass) {
        var before = last.get(producer.producerId());
        if (before == null && isAdmitted(transactionalId, producer, partitions)) {
            return pass.apply(Errors.NONE);
        }
        var passed =
                (before == null ? CompletableFuture.completedFuture(null) : before)
                        .handle((_, _) -> null)
                        .thenCompose(_ -> admit(transactionalId, producer, partitions, joins))
                        .handle((error, failure) ->
                                new Passed<>(
                                        pass.apply(
                                                failure == null
                                                        ? error
                                                        : Errors.NOT_ENOUGH_REPLICAS)));
        last.put(producer.producerId(), passed);
        var _ = passed.whenComplete((_, _) -> last.remove(producer.producerId(), passed));
        return passed.thenCompose(Passed::answer);
    }

    private CompletableFuture<Errors> admit(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean joins) {
        if (isAdmitted(transactionalId, producer, partitions)) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        return joins
                ? join(transactionalId, producer, partitions)
                : transactions
                        .barrier()
                        .thenApply(_ ->
                                transactions.hasAnotherId(producer, transactionalId)
                                        ? Errors.INVALID_PRODUCER_ID_MAPPING
                                        : Errors.NONE);
    }

    private boolean isAdmitted(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions.includes(producer, partitions)
                && !transactions.hasAnotherId(producer, transactionalId);
    }

    private CompletableFuture<Errors> join(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions
                .join(transactionalId, producer, partitions, List.of())
                .thenApply(TransactionGate::errorOf);
    }

    /// As producers know it.
    private static Errors errorOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Accepted _ -> Errors.NONE;
            case Outcome.Refused(var error, _) ->
                    error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error;
        };
    }
}
