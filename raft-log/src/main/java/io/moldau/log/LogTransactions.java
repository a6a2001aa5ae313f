package io.moldau.log;

import io.moldau.log.producer.ProducerView;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.CorruptLogException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Queries on the transactions in one log. Confined to the partition's shard thread.
public final class LogTransactions {
    private final LogSegments segments;
    private final LogReader reader;
    private final ProducerStore producers;
    private final LogBounds bounds;
    private final LogContext context;

    LogTransactions(
            LogSegments segments,
            LogReader reader,
            ProducerStore producers,
            LogBounds bounds,
            LogContext context) {
        this.segments = segments;
        this.reader = reader;
        this.producers = producers;
        this.bounds = bounds;
        this.context = context;
    }

    /// Returns the aborted transactions that a `read_committed` consumer must filter out of `read`.
    /// The list may include transactions that start after the records read.
    ///
    /// @param stableOffset the last stable offset that bounded the read
    /// @throws UncheckedIOException on a disk error or corruption, after it has released the slice
    public List<AbortedTransaction> abortedIn(LogRead read, long stableOffset) {
        var slice = read.slice();
        if (slice == null) {
            return List.of();
        }
        try {
            return aborted(read.startOffset(), reader.upperBoundOffset(read, stableOffset));
        } catch (UncheckedIOException e) {
            slice.release();
            throw e;
        }
    }

    /// Returns the aborted transactions that overlap the offsets from `from` (inclusive) to `below`
    /// (exclusive), including those that start before `from`. Rebuilds a corrupt index.
    List<AbortedTransaction> aborted(long from, long below) {
        var found = new ArrayList<AbortedTransaction>();
        boolean isComplete = false;
        for (int i = Math.max(0, segments.floor(from)); !isComplete && i < segments.count(); i++) {
            var index = segments.get(i).files().transactions();
            int earlier = found.size();
            try {
                isComplete = index.collect(from, below, found);
            } catch (CorruptLogException _) {
                found.subList(earlier, found.size()).clear();
                repairIndex(i);
                isComplete = index.collect(from, below, found);
            }
        }
        return found;
    }

    /// Does the work of a scrub for the segment at `index`, which reads all of it.
    ///
    /// @throws CorruptLogException if the records are corrupt
    private void repairIndex(int index) {
        segments.deferredOps().runPending(); // Writes the snapshots.
        var segment = segments.get(index);
        long base = segment.baseOffset();
        long end = segments.endOffset(index, bounds.endOffset());
        long nowMs = context.clock().wallMs();
        var indexCheck =
                new TransactionIndexCheck(
                                context.disk(), segment, end, producers.snapshotAt(base), false)
                        .orReplaying(() -> producers.rebuildState(segments, base, nowMs));
        try (var check = segment.check(end, _ -> -1, indexCheck)) {
            check.read(Integer.MAX_VALUE);
            var corruption = check.corruption();
            if (corruption == null) {
                indexCheck.compare();
                corruption = indexCheck.repair(segment);
            }
            if (corruption != null) {
                throw new CorruptLogException(corruption);
            }
        }
    }

    /// Returns the producer epoch of the producer's open transaction in this partition, or -1 if it
    /// has none.
    public short openEpochOf(long producerId) {
        return states().openEpoch(producerId);
    }

    /// Returns the epoch of the producer's last batch or marker, or -1 if it has none.
    public short epochOf(long producerId) {
        return states().epoch(producerId);
    }

    /// Returns the coordinator epoch of the producer's last marker, or -1 if it has none.
    public int coordinatorEpochOf(long producerId) {
        return states().coordinatorEpoch(producerId);
    }

    /// Returns the last offset of the producer's latest batch, or -1 if the producer state has none
    /// with at least this epoch.
    public long lastOffsetOf(long producerId, short minEpoch) {
        return states().lastOffsetOf(producerId, minEpoch);
    }

    /// Returns true if the producer state has a batch of this producer in its latest epoch.
    public boolean hasBatchesOf(long producerId) {
        return states().hasBatchesOf(producerId);
    }

    /// Returns the state of the producer, or null if it has none.
    public @Nullable ProducerView viewOf(long producerId) {
        var entry = states().entry(producerId);
        return entry == null ? null : entry.view();
    }

    /// Returns the producers that have an open transaction in this partition. Does no I/O, so the
    /// list is empty if the producer state has not been loaded yet.
    public List<ProducerView> open() {
        var states = producers.loaded();
        return states == null ? List.of() : states.open();
    }

    /// Returns the first offset of the oldest open transaction, or the log end offset if there is
    /// none.
    public long firstOpenOffset() {
        return states().firstOpen(bounds.endOffset());
    }

    /// Loads the producer state if the recovery of the log has found an open transaction, whose
    /// marker the crash may have removed. [#open()] then returns it.
    public void loadIfRecoveredOpen() {
        if (producers.recoveredOpenTransaction()) {
            var _ = states();
        }
    }

    /// Returns true if the producer state is in memory, so that a query needs no I/O.
    public boolean isLoaded() {
        return producers.loaded() != null;
    }

    /// Calls `listener` whenever the producer state is loaded or replaced, after which [#open()]
    /// may return more transactions. It runs on the thread that uses the log, and must not use it.
    public void setLoadListener(Runnable listener) {
        producers.setLoadListener(listener);
    }

    private ProducerStates states() {
        return producers.load(segments, bounds.endOffset(), context.clock().wallMs());
    }
}
