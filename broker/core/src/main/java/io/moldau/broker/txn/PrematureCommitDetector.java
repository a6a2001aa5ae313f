package io.moldau.broker.txn;

import io.moldau.metadata.ProducerEpoch;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Detects the first attempt to commit a transaction that has no batches yet. Thread-safe.
///
/// The Java producer (up to at least 4.4.0) checks for unsent batches before it takes the lock of
/// its request queue. If the application begins, fills and commits a transaction in between, EndTxn
/// is sent ahead of all batches, and `INVALID_TXN_STATE` would be fatal. After a retriable error
/// the producer sends the batches first.
public final class PrematureCommitDetector {
    private static final int REMEMBERED_MAX = 1_000;

    private final SequencedSet<ProducerEpoch> attempted = new LinkedHashSet<>();

    /// Returns true unless the commit of this epoch's transaction was attempted before.
    public synchronized boolean isFirstAttempt(ProducerEpoch producer) {
        boolean isFirst = attempted.add(producer);
        if (attempted.size() > REMEMBERED_MAX) {
            attempted.removeFirst();
        }
        return isFirst;
    }
}
