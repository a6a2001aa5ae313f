package io.moldau.log.producer;

import java.util.ArrayDeque;
import java.util.TreeSet;

/// The transactions of one partition that are open or whose marker is not yet below the high
/// watermark. The first of them determines the last stable offset.
public final class OpenTransactions {
    private static final int ENDED_MAX = 1024;

    private record Ended(long firstOffset, long markerOffset) {}

    private final TreeSet<Long> open = new TreeSet<>();

    /// Completed transactions, in marker order. A marker above the high watermark may still be
    /// truncated.
    private final ArrayDeque<Ended> ended = new ArrayDeque<>(0);

    public void begin(long firstOffset) {
        open.add(firstOffset);
    }

    public void end(long firstOffset, long markerOffset) {
        open.remove(firstOffset);
        if (ended.size() == ENDED_MAX) { // Merge the two oldest entries to bound memory.
            var oldest = ended.removeFirst();
            var next = ended.removeFirst();
            ended.addFirst(
                    new Ended(
                            Math.min(oldest.firstOffset(), next.firstOffset()),
                            next.markerOffset()));
        }
        ended.addLast(new Ended(firstOffset, markerOffset));
    }

    /// Returns the first offset of the oldest open transaction, or `defaultOffset` if none is open.
    public long firstOpen(long defaultOffset) {
        return open.isEmpty() ? defaultOffset : open.first();
    }

    /// Forgets the transactions whose marker is below the high watermark.
    public void dropStable(long highWatermark) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset() < highWatermark) {
            ended.removeFirst();
        }
    }

    /// Returns the first offset of the oldest transaction that has no marker below the high
    /// watermark, or [Long#MAX_VALUE] if there is none.
    public long firstUnstable(long highWatermark) {
        dropStable(highWatermark);
        long first = firstOpen(Long.MAX_VALUE);
        for (var transaction : ended) {
            first = Math.min(first, transaction.firstOffset());
        }
        return first;
    }
}
