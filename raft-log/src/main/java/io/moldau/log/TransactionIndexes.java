package io.moldau.log;

import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.PooledFile;
import org.jspecify.annotations.Nullable;

/// Recovers the transaction indexes of a log after a crash.
final class TransactionIndexes {
    private TransactionIndexes() {}

    /// Rebuilds the index entries for markers at or after `trusted` from the records, starting with
    /// the segment at index `first`. A crash may have lost these entries or left stale ones.
    /// Entries for earlier markers were flushed and are not changed.
    ///
    /// @return the first unreadable records, whose transactions are therefore unknown; null if
    ///   there are none
    static @Nullable LogCorruption rebuild(
            LogSegments segments, int first, long trusted, ProducerStore producers, long nowMs) {
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).recoverTransactions(trusted);
        }
        var states = new ProducerStates();
        long start = producers.restore(states, segments, trusted, nowMs);
        LogCorruption unreadable = null;
        for (int i = Math.max(0, segments.floor(start)); i < segments.count(); i++) {
            var segment = segments.get(i);
            if (segment.sizeBytes() == 0) {
                continue;
            }
            try {
                segment.visit(
                        Math.max(start, segment.baseOffset()),
                        batch -> {
                            var aborted = ProducerReplay.applyBatch(states, batch, start, nowMs);
                            if (aborted != null && aborted.lastOffset() >= trusted) {
                                segment.files().transactions().add(aborted);
                            }
                        });
            } catch (CorruptLogException e) {
                unreadable = unreadable == null ? e.corruption() : unreadable;
            }
        }
        producers.setRecoveredOpenTransaction(states.firstOpen(-1) >= 0);
        // Flush now: a clean shutdown without unflushed records would skip these files.
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).files().storeTransactionChecksums();
            segments.get(i).files().toFlush().forEach(PooledFile::force);
        }
        return unreadable;
    }
}
