package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Whether batches that were read are those that should be there, by what no checksum covers: their
/// offsets and leader epochs. Looks at headers alone.
final class BatchSequence {
    private final long to;
    private final boolean gapless;
    private final LongToIntFunction epochs;
    private final int epoch;
    private final boolean isOneEpoch;
    private long next;
    private boolean isCertain;
    private boolean isFirst = true;

    /// @param from an offset that the first of them holds, or lies before it
    /// @param to behind all of them
    /// @param gapless whether no offset is missing on purpose
    /// @param epochs from offset to leader epoch, -1 where it is not known
    BatchSequence(long from, long to, boolean gapless, LongToIntFunction epochs) {
        this.next = from;
        this.to = to;
        this.gapless = gapless;
        this.epochs = epochs;
        this.epoch = epochs.applyAsInt(from);
        this.isOneEpoch = epoch == epochs.applyAsInt(to - 1);
    }

    /// What is wrong with the next one, whose header begins at index `at`; null when nothing is.
    @Nullable String flawOf(ByteBuffer header, int at) {
        long first = BatchLayout.baseOffset(header, at);
        long last = BatchLayout.lastOffset(header, at);
        boolean follows =
                last >= Math.max(first, next)
                        && (isFirst || first >= next)
                        && (!gapless || first <= next);
        if (!follows || last >= to) {
            return "offsets %s to %s where %s to %s are".formatted(first, last, next, to - 1);
        }
        int known = isOneEpoch ? epoch : epochs.applyAsInt(first);
        int written = BatchLayout.leaderEpoch(header, at);
        if (written != known && written != -1 && known >= 0) {
            return "leader epoch %s where it was %s".formatted(written, known);
        }
        isCertain = !isFirst && first == next;
        isFirst = false;
        next = last + 1;
        return null;
    }

    /// Behind the last good one.
    long nextOffset() {
        return next;
    }

    /// What is wrong if no more of them follow; null when nothing is.
    @Nullable String flawOfEnd() {
        return gapless && next != to
                ? "the records from %s to %s are missing".formatted(next, to - 1)
                : null;
    }

    /// Whether the last one begins right where the one before it ends, which says that both are
    /// what they were. Of the first, and behind a gap, only the next one can tell.
    boolean isCertain() {
        return isCertain;
    }
}
