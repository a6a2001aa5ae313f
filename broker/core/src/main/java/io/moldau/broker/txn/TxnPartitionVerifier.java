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
public final class TxnPartitionVerifier {
    private final TransactionCoordinator transactions;

    /// The most recent waiting request, by producer id.
    private final Map<Long, CompletableFuture<?>> lastWaiting = new ConcurrentHashMap<>();

    /// Wraps the pending response of a verified request, so that the next request waits only for
    /// the verification.
    private record Verified<T>(CompletableFuture<T> response) {}

    public TxnPartitionVerifier(TransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    /// Calls `action` with `NONE` once the producer may write, or with the error if it may not.
    ///
    /// @param addsPartitions whether the partitions are added to the transaction implicitly;
    ///   otherwise the leader rejects each partition that has not been added
    public <T> CompletableFuture<T> verify(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean addsPartitions,
            Function<Errors, CompletableFuture<T>> action) {
        var previous = lastWaiting.get(producer.producerId());
        if (previous == null && isVerified(transactionalId, producer, partitions)) {
            return action.apply(Errors.NONE);
        }
        var verified =
                (previous == null ? CompletableFuture.completedFuture(null) : previous)
                        .handle((_, _) -> null)
                        .thenCompose(_ ->
                                addOrVerify(transactionalId, producer, partitions, addsPartitions))
                        .handle((error, failure) ->
                                new Verified<>(
                                        action.apply(
                                                failure == null
                                                        ? error
                                                        : Errors.NOT_ENOUGH_REPLICAS)));
        lastWaiting.put(producer.producerId(), verified);
        var _ =
                verified.whenComplete(
                        (_, _) -> lastWaiting.remove(producer.producerId(), verified));
        return verified.thenCompose(Verified::response);
    }

    private CompletableFuture<Errors> addOrVerify(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean addsPartitions) {
        if (isVerified(transactionalId, producer, partitions)) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        return addsPartitions
                ? addPartitions(transactionalId, producer, partitions)
                : transactions
                        .barrier()
                        .thenApply(_ ->
                                transactions.hasAnotherId(producer, transactionalId)
                                        ? Errors.INVALID_PRODUCER_ID_MAPPING
                                        : Errors.NONE);
    }

    private boolean isVerified(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions.includes(producer, partitions)
                && !transactions.hasAnotherId(producer, transactionalId);
    }

    private CompletableFuture<Errors> addPartitions(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions
                .addToTransaction(transactionalId, producer, partitions, List.of())
                .thenApply(TxnPartitionVerifier::errorOf);
    }

    /// Converts the outcome to an error that producers expect in a Produce response.
    private static Errors errorOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Accepted _ -> Errors.NONE;
            case Outcome.Rejected(var error, _) ->
                    error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error;
        };
    }
}
