package io.moldau.broker.txn;

import io.moldau.broker.partition.DelayedRequest;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/// Delays transactional batches until their partitions are part of the transaction. The requests of
/// one producer proceed in arrival order. The first request for a partition waits for the metadata
/// quorum; later ones only check the local image.
public final class TxnPartitionVerifier {
    private static final Result UNKNOWN = Result.of(Errors.NOT_ENOUGH_REPLICAS);

    private final TransactionCoordinator transactions;

    /// The most recent waiting request, by producer id.
    private final Map<Long, CompletableFuture<?>> lastWaiting = new ConcurrentHashMap<>();

    /// Wraps the pending response of a verified request, so that the next request waits only for
    /// the verification.
    private record Verified<T>(CompletableFuture<T> response) {}

    /// @param error `NONE` if the producer may write
    /// @param ledElsewhere the partitions that were not added, because this node is not their
    ///   leader. Their batches must be rejected, even if this node becomes the leader meanwhile
    /// @param aborts the producer's number of aborts when the batches were admitted
    public record Result(Errors error, List<PartitionId> ledElsewhere, int aborts) {
        static final Result VERIFIED = of(Errors.NONE);

        static Result of(Errors error) {
            return new Result(error, List.of(), 0);
        }

        /// Returns true if all batches may be appended.
        public boolean isVerified() {
            return error == Errors.NONE && ledElsewhere.isEmpty();
        }
    }

    public TxnPartitionVerifier(TransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    /// Calls `action` once it is known whether the producer may write.
    ///
    /// @param addsPartitions whether the partitions are added to the transaction implicitly;
    ///   otherwise the leader rejects each partition that has not been added
    /// @param timeoutMs if positive, the request is rejected with a retriable error after this wait
    public <T> CompletableFuture<T> verify(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean addsPartitions,
            int timeoutMs,
            DelayedRequest.Scheduler scheduler,
            ProducerRequest request,
            Function<Result, CompletableFuture<T>> action) {
        var previous = lastWaiting.get(producer.producerId());
        if (previous == null && isVerified(transactionalId, producer, partitions)) {
            return action.apply(unlessLate(Result.VERIFIED, producer, request));
        }
        var result = new CompletableFuture<Result>();
        var verified =
                result.thenApply(known ->
                        new Verified<>(action.apply(unlessLate(known, producer, request))));
        // A request that times out must not let its successor overtake its predecessor.
        var passed = previous == null ? verified : CompletableFuture.allOf(previous, verified);
        lastWaiting.put(producer.producerId(), passed);
        var _ = passed.whenComplete((_, _) -> lastWaiting.remove(producer.producerId(), passed));
        Runnable cancelTimer =
                timeoutMs > 0
                        ? scheduler.schedule(timeoutMs, () -> result.complete(UNKNOWN))
                        : () -> {};
        var _ =
                (previous == null ? CompletableFuture.completedFuture(null) : previous)
                        .handle((_, _) -> null)
                        .thenCompose(_ ->
                                result.isDone()
                                        ? result
                                        : addOrVerify(
                                                transactionalId,
                                                producer,
                                                partitions,
                                                addsPartitions))
                        .whenComplete((known, failure) -> {
                            cancelTimer.run();
                            result.complete(failure == null ? known : UNKNOWN);
                        });
        return verified.thenCompose(Verified::response);
    }

    private Result unlessLate(Result result, ProducerEpoch producer, ProducerRequest request) {
        if (result.error() != Errors.NONE) {
            return result;
        }
        var aborts = transactions.admitBatches(producer, request);
        return aborts.isEmpty()
                ? UNKNOWN
                : new Result(Errors.NONE, result.ledElsewhere(), aborts.getAsInt());
    }

    private CompletableFuture<Result> addOrVerify(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            boolean addsPartitions) {
        if (isVerified(transactionalId, producer, partitions)) {
            return CompletableFuture.completedFuture(Result.VERIFIED);
        }
        if (!addsPartitions) {
            return transactions
                    .barrier()
                    .thenApply(_ ->
                            transactions.hasAnotherId(producer, transactionalId)
                                    ? Result.of(Errors.INVALID_PRODUCER_ID_MAPPING)
                                    : Result.VERIFIED);
        }
        // The client may know a newer leader than this node does.
        return partitions.stream().anyMatch(transactions::isLedElsewhere)
                ? transactions
                        .barrier()
                        .thenCompose(_ -> addLedPartitions(transactionalId, producer, partitions))
                : addLedPartitions(transactionalId, producer, partitions);
    }

    private boolean isVerified(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        return transactions.includes(producer, partitions)
                && !transactions.hasAnotherId(producer, transactionalId);
    }

    private CompletableFuture<Result> addLedPartitions(
            String transactionalId, ProducerEpoch producer, List<PartitionId> partitions) {
        var isElsewhere =
                partitions.stream()
                        .collect(Collectors.partitioningBy(transactions::isLedElsewhere));
        var led = isElsewhere.get(false);
        var role = transactions.asLeaderOf(led);
        var error =
                led.isEmpty() || role == null
                        ? CompletableFuture.completedFuture(
                                role == null ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE)
                        : transactions
                                .addToTransaction(role, transactionalId, producer, led, List.of())
                                .thenApply(TxnPartitionVerifier::errorOf);
        return error.thenApply(added -> new Result(added, isElsewhere.get(true), 0));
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
