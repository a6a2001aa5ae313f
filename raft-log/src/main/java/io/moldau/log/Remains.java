package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads a corrupt log whose records no other replica has. Returns the valid batches, and replaces
/// each corrupt range with an empty batch like those that compaction leaves. Followers can
/// therefore replicate past the corruption, and all offsets are preserved.
///
/// Verifies CRCs. A read continues from the previous position if possible, and otherwise starts at
/// the beginning of the segment. Confined to the partition's shard thread.
public final class Remains {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final LogSegments segments;
    private final LogBounds bounds;
    private final EpochCache epochs;
    private final boolean mayHaveGaps;
    private final ByteBuffer scan = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer search = ByteBuffer.allocate(BUFFER_BYTES);
    private @Nullable Segment segment;
    private int position;
    private long next; // The offset expected at the position.
    private long end; // The end offset of the segment.
    private long lostFrom = -1;
    private @Nullable Piece lost; // The cached chunk for the last corrupt range.

    Remains(LogSegments segments, LogBounds bounds, EpochCache epochs, boolean mayHaveGaps) {
        this.segments = segments;
        this.bounds = bounds;
        this.epochs = epochs.sound(segments);
        this.mayHaveGaps = mayHaveGaps;
    }

    /// A range of the log that starts at the requested offset.
    ///
    /// @param whole the valid batches; null if the range is corrupt
    /// @param substitute the empty batch that replaces a corrupt range; otherwise null
    /// @param nextOffset the offset to read next
    public record Piece(
            @Nullable WholeBatches whole, @Nullable ByteBuffer substitute, long nextOffset) {}

    /// Reads from `offset`, which must be below the log end offset.
    ///
    /// @param maxBytes the size limit; the first batch is returned even if it is larger
    /// @throws java.io.UncheckedIOException if the read fails
    public Piece from(long offset, int maxBytes) {
        if (offset == lostFrom) { // A caller that waits at this offset polls it often.
            return lost;
        }
        seek(offset);
        while (true) {
            var whole = wholeFrom(offset, maxBytes);
            if (whole != null) {
                return new Piece(whole, null, whole.nextOffset());
            }
            long from = Math.max(offset, next);
            passOver();
            if (next > from) {
                lostFrom = from;
                lost = substitute(from, next);
                return lost;
            }
        }
    }

    private void seek(long offset) {
        int index = Math.max(0, segments.floor(offset));
        var holder = segments.get(index);
        if (!holder.equals(segment) || next > offset) {
            segment = holder;
            position = 0;
            next = holder.baseOffset();
        }
        end = segments.endOffset(index, bounds.endOffset());
    }

    /// Collects valid batches up to `maxBytes`. Returns null if the batch for `offset` is not
    /// valid.
    private @Nullable WholeBatches wholeFrom(long offset, int maxBytes) {
        int first = -1;
        var batch = new BatchScanner(segment.file(), scan, position, segment.sizeBytes(), true);
        while (batch.next() && isInPlace(batch)) {
            int behind = (int) batch.position() + batch.sizeBytes();
            if (first >= 0 && behind - first > maxBytes) {
                break;
            }
            if (first < 0 && batch.lastOffset() >= offset) {
                first = (int) batch.position();
            }
            position = behind;
            next = batch.lastOffset() + 1;
        }
        return first < 0 ? null : new WholeBatches(segment.slice(first, position - first), next);
    }

    /// Validates the offsets and leader epoch, which the CRC does not cover.
    private boolean isInPlace(BatchScanner batch) {
        long first = batch.baseOffset();
        int known = epochs.epochOf(first).orElse(-1);
        boolean isOfEpoch = batch.leaderEpoch() == -1 || known < 0 || batch.leaderEpoch() == known;
        boolean follows = first == next || (mayHaveGaps && first > next && agreesWithNext(batch));
        return follows && isOfEpoch && batch.lastOffset() < end;
    }

    /// Returns true if the next batch starts after this one. That is the only way to confirm a
    /// batch's offsets if its predecessor cannot.
    private boolean agreesWithNext(BatchScanner batch) {
        long behind = batch.position() + batch.sizeBytes();
        if (behind >= segment.sizeBytes()) {
            return mayHaveGaps || batch.lastOffset() + 1 == end;
        }
        var following =
                new BatchScanner(segment.file(), search, behind, segment.sizeBytes(), false);
        return following.next()
                && (mayHaveGaps
                        ? following.baseOffset() > batch.lastOffset()
                        : following.baseOffset() == batch.lastOffset() + 1);
    }

    /// Advances to the next valid batch, or to the end of the segment if there is none.
    private void passOver() {
        int size = segment.sizeBytes();
        for (int from = position + 1; from + BatchLayout.HEADER_BYTES <= size; ) {
            search.clear().limit(Math.min(search.capacity(), size - from));
            segment.file().read(search, from);
            int last = search.flip().limit() - BatchLayout.HEADER_BYTES;
            int at = 0;
            while (at <= last && !mayBegin(search, at)) {
                at++;
            }
            if (at <= last && begins(from + at)) {
                return;
            }
            from += Math.min(at, Math.max(0, last)) + 1;
        }
        position = size;
        next = end;
    }

    private boolean mayBegin(ByteBuffer bytes, int at) {
        return BatchLayout.magic(bytes, at) == BatchLayout.MAGIC
                && BatchLayout.baseOffset(bytes, at) >= next
                && BatchLayout.baseOffset(bytes, at) < end;
    }

    private boolean begins(int at) {
        var batch = new BatchScanner(segment.file(), scan, at, segment.sizeBytes(), true);
        if (!batch.next() || batch.lastOffset() >= end || !agreesWithNext(batch)) {
            return false;
        }
        position = at;
        next = batch.baseOffset();
        return true;
    }

    /// Creates the empty batch for a corrupt range. One batch covers at most one leader epoch.
    private Piece substitute(long from, long to) {
        int epoch = epochs.epochOf(from).orElse(-1);
        long epochEnd = epochs.startAfter(epoch);
        long until = epochEnd > from ? Math.min(to, epochEnd) : to;
        return new Piece(null, BatchLayout.withoutRecords(from, until - 1, epoch), until);
    }
}
