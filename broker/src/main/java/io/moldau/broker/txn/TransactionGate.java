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

/// Delays transactional batches until their partitions are part of the transaction. The requests of
/// one producer proceed in arrival order. The first request for a partition waits for the metadata
/// quorum; later ones only check the local image.
public final class TransactionGate {
    private final TransactionCoordinator transactions;

    /// The most recent waiting request, by producer id.
    private final Map<Long, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /// Wraps the pending response of a verified request, so that the next request waits only for
    /// the verification.
    private record Passed<T>(CompletableFuture<T> answer) {}

    public TransactionGate(TransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    /// Calls `pass` with `NONE` once the producer may write, or with the error if it may not.
    ///
    /// @param joins whether the partitions are added to the transaction implicitly; otherwise the
    ///     leader rejects each partition that has not been added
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

    /// Converts the outcome to an error that producers expect in a Produce response.
    private static Errors errorOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Accepted _ -> Errors.NONE;
            case Outcome.Refused(var error, _) ->
                    error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error;
        };
    }
}
