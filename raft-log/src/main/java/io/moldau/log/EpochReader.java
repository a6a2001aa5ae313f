package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.Segment;

/// Rebuilds the leader epoch cache from batch headers when the checkpoint file is lost.
///
/// The CRC does not cover a batch's leader epoch or base offset, but neither ever decreases from
/// one batch to the next. A decrease therefore indicates corruption, either in this batch or in
/// earlier ones; the headers do not show which.
final class EpochReader {
    static final long NONE = -1;

    private final EpochCache epochs;
    private final long logEnd;
    private long next;
    private long gapFrom;
    private long suspectFrom = NONE;

    EpochReader(EpochCache epochs, long logEnd) {
        this.epochs = epochs;
        this.logEnd = logEnd;
    }

    void read(Segment segment) {
        next = segment.baseOffset();
        gapFrom = next;
        segment.visit(next, this::read);
    }

    private void read(BatchScanner batch) {
        int epoch = BatchLayout.leaderEpoch(batch.header(), batch.headerAt());
        if (batch.lastOffset() >= logEnd) {
            markSuspect(next);
            return;
        }
        if (batch.baseOffset() < next) {
            markSuspect(gapFrom);
        } else if (batch.baseOffset() > next) {
            gapFrom = next; // Caused by compaction or by corruption.
        }
        next = batch.lastOffset() + 1;
        if (epoch >= 0 && epoch < epochs.latest()) {
            markSuspect(epochs.startAfter(epoch));
            epochs.observe(epoch, batch.baseOffset());
        } else {
            epochs.assign(epoch, batch.baseOffset());
        }
    }

    private void markSuspect(long from) {
        suspectFrom = suspectFrom == NONE ? from : Math.min(suspectFrom, from);
    }

    /// Returns the offset from which the rebuilt epochs may be wrong, or [#NONE].
    long suspectFrom() {
        return suspectFrom;
    }
}
