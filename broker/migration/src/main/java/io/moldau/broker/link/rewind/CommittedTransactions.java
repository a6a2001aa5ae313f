package io.moldau.broker.link.rewind;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Finds the transactions that begin before the saved offsets and commit within them. The
/// truncation removes their markers, so their earlier records are lost unless they are saved too.
@NullMarked
final class CommittedTransactions {
    private static final long FIRST_WINDOW = 256;

    /// The producers whose earlier batches are of no interest.
    private final Set<Long> decided;

    /// The producers whose transaction may have earlier batches than those that were read.
    private final Set<Long> searched = new HashSet<>();

    private final Map<Long, Long> firstOffsets = new HashMap<>();
    private long firstCommitMs = Long.MAX_VALUE;
    private long earliestMarkerMs = Long.MAX_VALUE;

    CommittedTransactions(Collection<Long> ignoredProducerIds) {
        this.decided = new HashSet<>(ignoredProducerIds);
    }

    /// Must receive the saved batches in order.
    void onSaved(ByteBuffer batch) {
        if (!BatchLayout.isTransactional(batch, 0)) {
            return;
        }
        long producerId = BatchLayout.producerId(batch, 0);
        if (isBoundary(batch)
                && decided.add(producerId)
                && BatchLayout.isControl(batch, 0)
                && TxnEndMarker.read(batch, 0).filter(TxnEndMarker::isCommit).isPresent()) {
            searched.add(producerId);
            firstCommitMs = Math.min(firstCommitMs, BatchLayout.maxTimestamp(batch, 0));
        }
    }

    /// Returns true if no earlier batch belongs to a transaction that continues after this one.
    private static boolean isBoundary(ByteBuffer batch) {
        return BatchLayout.isControl(batch, 0) || BatchLayout.baseSequence(batch, 0) == 0;
    }

    /// Searches backwards from `end`, in windows that double, and returns the first offset of the
    /// transactions, or `end` if there are none.
    ///
    /// @param durationMsMax no transaction lasts longer, so an older marker ends the search
    long findStart(BatchReader reader, long start, long end, long durationMsMax)
            throws IOException {
        long to = end;
        for (long window = FIRST_WINDOW;
                to > start
                        && !searched.isEmpty()
                        && earliestMarkerMs >= firstCommitMs - durationMsMax;
                window *= 2) {
            long from = Math.max(start, to - window);
            search(reader, from, to);
            to = from;
        }
        return firstOffsets.values().stream().min(Long::compare).orElse(end);
    }

    private void search(BatchReader reader, long from, long to) throws IOException {
        var found = new HashMap<Long, Long>();
        var ended = new HashSet<Long>();
        reader.read(
                from,
                to,
                batch -> {
                    long producerId = BatchLayout.producerId(batch, 0);
                    boolean isMarker = BatchLayout.isControl(batch, 0);
                    if (isMarker && BatchLayout.recordCount(batch, 0) > 0) {
                        earliestMarkerMs =
                                Math.min(earliestMarkerMs, BatchLayout.maxTimestamp(batch, 0));
                    }
                    if (!BatchLayout.isTransactional(batch, 0) || !searched.contains(producerId)) {
                        return;
                    }
                    if (isBoundary(batch)) {
                        ended.add(producerId);
                        found.remove(producerId);
                    }
                    if (!isMarker) {
                        found.putIfAbsent(producerId, BatchLayout.baseOffset(batch, 0));
                    }
                });
        firstOffsets.putAll(found);
        searched.removeAll(ended);
    }

    /// Returns true if an earlier batch is part of one of the transactions.
    boolean includes(ByteBuffer batch) {
        return BatchLayout.baseOffset(batch, 0)
                >= firstOffsets.getOrDefault(BatchLayout.producerId(batch, 0), Long.MAX_VALUE);
    }
}
