package io.moldau.log;

import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.PooledFile;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Recovers the transaction indexes of a log after a crash.
final class TransactionIndexes {
    private TransactionIndexes() {}

    /// Rebuilds the index entries for markers at or after `trusted` from the records, starting with
    /// the segment at index `first`. A crash may have lost these entries or left stale ones.
    /// Entries for earlier markers were flushed and are not changed.
    ///
    /// @param end the log end offset
    /// @return the first unreadable records, which it has passed over; null if there are none
    static @Nullable LogCorruption rebuild(
            LogSegments segments,
            int first,
            long trusted,
            long end,
            ProducerStore producers,
            Supplier<SalvageReader> salvageReader,
            long nowMs) {
        truncate(segments, first, trusted);
        var states = new ProducerStates();
        long start = producers.restore(states, segments, trusted, nowMs);
        Consumer<AbortedTransaction> index =
                aborted -> {
                    if (aborted.lastOffset() >= trusted) {
                        segments.get(segments.floor(aborted.lastOffset()))
                                .files()
                                .transactions()
                                .add(aborted);
                    }
                };
        LogCorruption unreadable = null;
        boolean hasOpen;
        try {
            for (int i = Math.max(0, segments.floor(start)); i < segments.count(); i++) {
                var segment = segments.get(i);
                if (segment.sizeBytes() == 0) {
                    continue;
                }
                segment.visit(
                        Math.max(start, segment.baseOffset()),
                        batch -> {
                            var aborted = ProducerReplay.applyBatch(states, batch, start, nowMs);
                            if (aborted != null) {
                                index.accept(aborted);
                            }
                        });
            }
            hasOpen = states.firstOpen(-1) >= 0;
        } catch (CorruptLogException e) {
            unreadable = e.corruption();
            truncate(segments, first, trusted);
            var salvaged = new ProducerStates();
            long from = producers.restore(salvaged, segments, trusted, nowMs);
            ProducerSalvage.replay(salvageReader.get(), from, end, salvaged, nowMs, index);
            hasOpen = salvaged.firstOpen(-1) >= 0;
        }
        producers.setRecoveredOpenTransaction(hasOpen);
        // Flush now: a clean shutdown without unflushed records would skip these files.
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).files().storeTransactionChecksums();
            segments.get(i).files().toFlush().forEach(PooledFile::force);
        }
        return unreadable;
    }

    private static void truncate(LogSegments segments, int first, long trusted) {
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).recoverTransactions(trusted);
        }
    }
}
