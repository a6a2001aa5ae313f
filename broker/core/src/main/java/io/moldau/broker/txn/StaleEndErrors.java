package io.moldau.broker.txn;

import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.OperationType;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Chooses the error for an EndTxn of transaction version 2 whose epoch is not the current one.
/// Thread-safe.
///
/// A producer that contradicts its own commit or abort gets `INVALID_TXN_STATE`. One whose
/// transaction has timed out gets `PRODUCER_FENCED`, from which Kafka Streams recovers
/// (KAFKA-20785). The metadata does not say who has aborted, so a new coordinator assumes a
/// timeout.
@NullMarked
public final class StaleEndErrors {
    private final RecentEpochs abortedByProducer = new RecentEpochs();

    public void onAbortedBy(ProducerEpoch producer) {
        var _ = abortedByProducer.add(producer);
    }

    /// @param error the quorum's reason, which for an exhausted epoch is the new producer id
    public Errors errorFor(
            Errors error,
            ProducerEpoch sender,
            boolean isCommit,
            @Nullable TransactionImage current) {
        var last = current == null ? null : current.lastOperation();
        if (current == null || last == null || !last.producer().equals(sender)) {
            return error;
        }
        boolean contradictsOwnEnd =
                isCommit
                        ? last.type() == OperationType.ABORTED && abortedByProducer.contains(sender)
                        : last.type() == OperationType.COMMITTED;
        return current.open() == null && contradictsOwnEnd
                ? Errors.INVALID_TXN_STATE
                : Errors.PRODUCER_FENCED;
    }
}
