package io.moldau.broker.admin.records;

import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Determines the outcome of the batches of one Fetch response, which must be passed in order.
final class AbortedTransactions {
    private final PriorityQueue<FetchResponseData.AbortedTransaction> upcoming =
            new PriorityQueue<>(
                    Comparator.comparingLong(FetchResponseData.AbortedTransaction::firstOffset));
    private final Set<Long> abortedProducers = new HashSet<>();
    private final boolean isStable;

    /// @param isStable whether the batches are below the last stable offset
    AbortedTransactions(
            @Nullable List<FetchResponseData.AbortedTransaction> aborted, boolean isStable) {
        this.isStable = isStable;
        if (aborted != null) {
            upcoming.addAll(aborted);
        }
    }

    /// Returns null for a batch that is not transactional.
    @Nullable TransactionOutcome outcomeOf(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return null;
        }
        while (!upcoming.isEmpty() && upcoming.peek().firstOffset() <= batch.lastOffset()) {
            abortedProducers.add(upcoming.poll().producerId());
        }
        if (batch.isControlBatch()) {
            abortedProducers.remove(batch.producerId());
        }
        if (!isStable) {
            return TransactionOutcome.PENDING;
        }
        return abortedProducers.contains(batch.producerId())
                ? TransactionOutcome.ABORTED
                : TransactionOutcome.COMMITTED;
    }
}
