package io.moldau.log.segment;

import io.moldau.log.batch.BatchContinuityCheck;
import org.jspecify.annotations.Nullable;

/// Loads a range of a segment and its offset index into the page cache, and validates its batch
/// headers, so that a following read on the shard thread neither waits for the disk nor reads them.
/// Runs on any thread, because it uses only the files and a copy of the segment's state.
public final class SegmentPrefetch {
    private final PooledFile log;
    private final OffsetIndex index;
    private final long endOffset;
    private final int sizeBytes;

    /// Must run on the shard thread.
    ///
    /// @param endOffset the end offset of the segment
    public SegmentPrefetch(Segment segment, long endOffset) {
        this.log = segment.file();
        this.index = segment.offsetIndex().copy();
        this.endOffset = endOffset;
        this.sizeBytes = segment.sizeBytes();
    }

    /// @param endOffset the offset below which a read stays within the loaded range
    /// @param start the position of the first batch
    /// @param validEnd the position up to which the headers are valid
    public record Loaded(long endOffset, long start, long validEnd, long bytes) {}

    /// Loads `loadBytes`, starting with the batch that contains `offset`, for reads of `readBytes`.
    ///
    /// @param continuity null to validate nothing
    /// @throws java.io.UncheckedIOException on a disk error, or if the segment was deleted
    public Loaded load(
            long offset, int readBytes, long loadBytes, @Nullable BatchContinuityCheck continuity) {
        loadIndex();
        var file = log.acquire();
        try {
            var batches = batchesFrom(file, index.positionBefore(offset));
            long batchBytes = 0;
            while (batchBytes == 0 && batches.next()) {
                batchBytes = batches.lastOffset() >= offset ? batches.sizeBytes() : 0;
            }
            long start = batches.position();
            long end = Math.min(sizeBytes, start + Math.max(loadBytes, batchBytes));
            log.disk().prefetch(file.channel(), start, end - start);
            long validEnd =
                    continuity == null
                            ? start
                            : HeaderWalk.of(batchesFrom(file, start), end, continuity).validEnd();
            long toOffset = end == sizeBytes ? endOffset : offsetUpTo(end - readBytes, offset);
            return new Loaded(toOffset, start, validEnd, end - start);
        } finally {
            file.release();
        }
    }

    private BatchScanner batchesFrom(OpenFile file, long position) {
        return new BatchScanner(file, ScratchBuffers.forScan(), position, sizeBytes, false);
    }

    private void loadIndex() {
        long bytes = (long) index.file().storedCount() * OffsetIndex.ENTRY_BYTES;
        if (bytes > 0) {
            var file = index.file().file().acquire();
            try {
                log.disk().prefetch(file.channel(), 0, bytes);
            } finally {
                file.release();
            }
        }
    }

    /// Returns the offset of the last index entry at or before `position`, or else `fallback`.
    private long offsetUpTo(long position, long fallback) {
        int next = index.ceilingOfPosition((int) position + 1);
        int entry = (next < 0 ? index.file().count() : next) - 1;
        return entry < 0 ? fallback : index.offset(entry);
    }
}
