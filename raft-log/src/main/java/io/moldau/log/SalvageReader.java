package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a corrupt log whose records no other replica has. Returns the valid batches, and replaces
/// each corrupt range with an empty batch like those that compaction leaves. Followers can
/// therefore replicate past the corruption, and all offsets are preserved.
///
/// Verifies CRCs. A read continues from the previous position if possible, and otherwise starts at
/// the beginning of the segment. Confined to the partition's shard thread.
public final class SalvageReader {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final LogSegments segments;
    private final LongSupplier logEndOffset;
    private final EpochCache epochs;
    private final boolean mayHaveGaps;
    private final ByteBuffer scanBuffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer searchBuffer = ByteBuffer.allocate(BUFFER_BYTES);
    private @Nullable Segment segment;
    private int position;
    private long next; // The offset expected at the position.
    private long end; // The end offset of the segment.
    private long corruptFrom = -1;
    private @Nullable Chunk corruptChunk; // The cached chunk for the last corrupt range.

    SalvageReader(
            LogSegments segments,
            LongSupplier logEndOffset,
            EpochCache epochs,
            boolean mayHaveGaps) {
        this.segments = segments;
        this.logEndOffset = logEndOffset;
        this.epochs = epochs.rebuildIfCorrupt(segments);
        this.mayHaveGaps = mayHaveGaps;
    }

    /// A range of the log that starts at the requested offset.
    ///
    /// @param whole the valid batches; null if the range is corrupt
    /// @param substitute the empty batch that replaces a corrupt range; otherwise null
    /// @param nextOffset the offset to read next
    public record Chunk(
            @Nullable WholeBatches whole, @Nullable ByteBuffer substitute, long nextOffset) {}

    /// Reads from `offset`, which must be below the log end offset.
    ///
    /// @param maxBytes the size limit; the first batch is returned even if it is larger
    /// @throws java.io.UncheckedIOException if the read fails
    public Chunk read(long offset, int maxBytes) {
        if (offset == corruptFrom) { // A caller that waits at this offset polls it often.
            return corruptChunk;
        }
        seek(offset);
        while (true) {
            var whole = readValidBatches(offset, maxBytes);
            if (whole != null) {
                return new Chunk(whole, null, whole.nextOffset());
            }
            long from = Math.max(offset, next);
            skipCorruptRange();
            if (next > from) {
                corruptFrom = from;
                corruptChunk = substitute(from, next);
                return corruptChunk;
            }
        }
    }

    private void seek(long offset) {
        int index = Math.max(0, segments.floor(offset));
        var target = segments.get(index);
        if (!target.equals(segment) || next > offset) {
            segment = target;
            position = 0;
            next = target.baseOffset();
        }
        end = segments.endOffset(index, logEndOffset.getAsLong());
    }

    /// Collects valid batches up to `maxBytes`. Returns null if the batch for `offset` is not
    /// valid.
    private @Nullable WholeBatches readValidBatches(long offset, int maxBytes) {
        int first = -1;
        var batch =
                new BatchScanner(segment.file(), scanBuffer, position, segment.sizeBytes(), true);
        while (batch.next() && hasValidHeader(batch)) {
            int batchEnd = (int) batch.position() + batch.sizeBytes();
            if (first >= 0 && batchEnd - first > maxBytes) {
                break;
            }
            if (first < 0 && batch.lastOffset() >= offset) {
                first = (int) batch.position();
            }
            position = batchEnd;
            next = batch.lastOffset() + 1;
        }
        return first < 0 ? null : new WholeBatches(segment.slice(first, position - first), next);
    }

    /// Validates the offsets and leader epoch, which the CRC does not cover.
    private boolean hasValidHeader(BatchScanner batch) {
        long first = batch.baseOffset();
        int expectedEpoch = epochs.epochOf(first).orElse(-1);
        boolean isOfEpoch =
                batch.leaderEpoch() == -1
                        || expectedEpoch < 0
                        || batch.leaderEpoch() == expectedEpoch;
        boolean follows =
                first == next || (mayHaveGaps && first > next && isConfirmedByNext(batch));
        return follows && isOfEpoch && batch.lastOffset() < end;
    }

    /// Returns true if the next batch starts after this one. That is the only way to confirm a
    /// batch's offsets if its predecessor cannot.
    private boolean isConfirmedByNext(BatchScanner batch) {
        long batchEnd = batch.position() + batch.sizeBytes();
        if (batchEnd >= segment.sizeBytes()) {
            return mayHaveGaps || batch.lastOffset() + 1 == end;
        }
        var following =
                new BatchScanner(
                        segment.file(), searchBuffer, batchEnd, segment.sizeBytes(), false);
        return following.next()
                && (mayHaveGaps
                        ? following.baseOffset() > batch.lastOffset()
                        : following.baseOffset() == batch.lastOffset() + 1);
    }

    /// Advances to the next valid batch, or to the end of the segment if there is none.
    private void skipCorruptRange() {
        int size = segment.sizeBytes();
        for (int from = position + 1; from + BatchLayout.HEADER_BYTES <= size; ) {
            searchBuffer.clear().limit(Math.min(searchBuffer.capacity(), size - from));
            segment.file().read(searchBuffer, from);
            int last = searchBuffer.flip().limit() - BatchLayout.HEADER_BYTES;
            int at = 0;
            while (at <= last && !mayStartBatch(searchBuffer, at)) {
                at++;
            }
            if (at <= last && trySeekToBatch(from + at)) {
                return;
            }
            from += Math.min(at, Math.max(0, last)) + 1;
        }
        position = size;
        next = end;
    }

    private boolean mayStartBatch(ByteBuffer bytes, int at) {
        return BatchLayout.magic(bytes, at) == BatchLayout.MAGIC
                && BatchLayout.baseOffset(bytes, at) >= next
                && BatchLayout.baseOffset(bytes, at) < end;
    }

    private boolean trySeekToBatch(int at) {
        var batch = new BatchScanner(segment.file(), scanBuffer, at, segment.sizeBytes(), true);
        if (!batch.next() || batch.lastOffset() >= end || !isConfirmedByNext(batch)) {
            return false;
        }
        position = at;
        next = batch.baseOffset();
        return true;
    }

    /// Creates the empty batch for a corrupt range. One batch covers at most one leader epoch.
    private Chunk substitute(long from, long to) {
        int epoch = epochs.epochOf(from).orElse(-1);
        long epochEnd = epochs.startAfter(epoch);
        long until = epochEnd > from ? Math.min(to, epochEnd) : to;
        return new Chunk(null, BatchLayout.withoutRecords(from, until - 1, epoch), until);
    }
}
