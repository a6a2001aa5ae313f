package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Validates the offsets and leader epochs of consecutive batches read from a log. The CRC does not
/// cover these fields. Only batch headers are read.
public final class BatchContinuityCheck {
    private final long to;
    private final boolean gapless;
    private final LongToIntFunction epochs;
    private final int epoch;
    private final boolean isOneEpoch;
    private long next;
    private boolean isConfirmed;
    private boolean isFirst = true;

    /// @param from an offset in or before the first batch
    /// @param to the exclusive end offset of the batches
    /// @param gapless true if compaction has not removed any offsets
    /// @param epochs maps an offset to its leader epoch, or to -1 if that is unknown
    public BatchContinuityCheck(long from, long to, boolean gapless, LongToIntFunction epochs) {
        this.next = from;
        this.to = to;
        this.gapless = gapless;
        this.epochs = epochs;
        this.epoch = epochs.applyAsInt(from);
        this.isOneEpoch = epoch == epochs.applyAsInt(to - 1);
    }

    /// Validates the next batch, whose header starts at index `at`. Returns the error, or null if
    /// the batch is valid.
    public @Nullable String validateNext(ByteBuffer header, int at) {
        long first = BatchLayout.baseOffset(header, at);
        long last = BatchLayout.lastOffset(header, at);
        boolean follows =
                last >= Math.max(first, next)
                        && (isFirst || first >= next)
                        && (!gapless || first <= next);
        if (!follows || last >= to) {
            return "batch has offsets %s to %s, expected offsets within %s to %s"
                    .formatted(first, last, next, to - 1);
        }
        int expectedEpoch = isOneEpoch ? epoch : epochs.applyAsInt(first);
        int batchEpoch = BatchLayout.leaderEpoch(header, at);
        if (batchEpoch != expectedEpoch && batchEpoch != -1 && expectedEpoch >= 0) {
            return "batch has leader epoch %s, expected %s".formatted(batchEpoch, expectedEpoch);
        }
        isConfirmed = !isFirst && first == next;
        isFirst = false;
        next = last + 1;
        return null;
    }

    /// Returns the offset after the last valid batch.
    public long nextOffset() {
        return next;
    }

    /// Returns the error if more batches were expected, or null if the batches may end here.
    public @Nullable String validateEnd() {
        return gapless && next != to
                ? "the records from %s to %s are missing".formatted(next, to - 1)
                : null;
    }

    /// Returns true if the last batch starts exactly where its predecessor ends, which confirms the
    /// offsets of both. The first batch, and a batch after a gap, can only be confirmed by the next
    /// one.
    public boolean isConfirmed() {
        return isConfirmed;
    }
}
