package io.moldau.broker.partition.append;

import io.moldau.log.batch.PreparedBatch;
import org.jspecify.annotations.Nullable;

/// How a batch of a produce request is appended.
///
/// @param acksAll whether the response waits until the records are committed
/// @param timeoutMs the longest wait for that
/// @param transactionV2 whether each transaction has its own producer epoch (KIP-890), so that its
///   first batch in a partition has sequence 0
/// @param aborts the transactions that the producer had aborted in its epoch when the batch was
///   admitted
/// @param prepared null if the log has to prepare the batch itself
public record AppendOptions(
        boolean acksAll,
        int timeoutMs,
        boolean transactionV2,
        int aborts,
        @Nullable PreparedBatch prepared) {
    public AppendOptions(boolean acksAll, int timeoutMs, boolean transactionV2) {
        this(acksAll, timeoutMs, transactionV2, 0, null);
    }

    AppendOptions with(PreparedBatch batch) {
        return new AppendOptions(acksAll, timeoutMs, transactionV2, aborts, batch);
    }
}
