package io.moldau.log;

import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.log.segment.PooledFile;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Operations that span the transaction indexes of all segments of a log.
final class AbortedIndexes {
    private AbortedIndexes() {}

    /// Returns the aborted transactions that overlap the offsets from `from` (inclusive) to `below`
    /// (exclusive), including those that start before `from`.
    static List<AbortedTransaction> find(LogSegments segments, long from, long below) {
        var found = new ArrayList<AbortedTransaction>();
        for (int i = Math.max(0, segments.floor(from)); i < segments.count(); i++) {
            if (segments.get(i).files().transactions().collect(from, below, found)) {
                break;
            }
        }
        return found;
    }

    /// Rebuilds the index entries for markers at or after `trusted` from the records, starting with
    /// the segment at index `first`. A crash may have lost these entries or left stale ones.
    /// Entries for earlier markers were flushed and are not changed.
    ///
    /// @return the first unreadable records, whose transactions are therefore unknown; null if
    ///     there are none
    static @Nullable LogDamage rebuild(
            LogSegments segments, int first, long trusted, ProducerStore producers, long nowMs) {
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).recoverTransactions(trusted);
        }
        var known = new ProducerStates();
        long start = producers.restore(known, segments, trusted, nowMs);
        LogDamage illegible = null;
        for (int i = Math.max(0, segments.floor(start)); i < segments.count(); i++) {
            var segment = segments.get(i);
            if (segment.sizeBytes() == 0) {
                continue;
            }
            try {
                segment.visit(
                        Math.max(start, segment.baseOffset()),
                        batch -> {
                            var aborted = ProducerStore.note(known, batch, start, nowMs);
                            if (aborted != null && aborted.lastOffset() >= trusted) {
                                segment.files().transactions().add(aborted);
                            }
                        });
            } catch (DamagedLogException damaged) {
                illegible = illegible == null ? damaged.damage() : illegible;
            }
        }
        // Flush now: a clean shutdown without unflushed records would skip these files.
        for (int i = first; i < segments.count(); i++) {
            segments.get(i).files().toFlush().forEach(PooledFile::force);
        }
        return illegible;
    }
}
