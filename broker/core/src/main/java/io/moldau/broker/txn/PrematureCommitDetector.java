package io.moldau.broker.txn;

import io.moldau.metadata.ProducerEpoch;

/// Detects the first attempt to commit a transaction that has no batches yet. Thread-safe.
///
/// The Java producer (up to at least 4.4.0) checks for unsent batches before it takes the lock of
/// its request queue. If the application begins, fills and commits a transaction in between, EndTxn
/// is sent ahead of all batches, and `INVALID_TXN_STATE` would be fatal. After a retriable error
/// the producer sends the batches first.
public final class PrematureCommitDetector {
    private final RecentEpochs attempted = new RecentEpochs();

    /// Returns true unless the commit of this epoch's transaction was attempted before.
    public boolean isFirstAttempt(ProducerEpoch producer) {
        return attempted.add(producer);
    }
}
