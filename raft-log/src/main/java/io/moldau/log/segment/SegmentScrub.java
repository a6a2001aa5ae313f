package io.moldau.log.segment;

import io.moldau.log.batch.BatchLayout;
import org.jspecify.annotations.Nullable;

/// Reads a segment from its last trusted index entry to its end and rebuilds the indexes. If it
/// verifies CRCs, it also truncates the file at the first invalid batch.
public final class SegmentScrub {
    static final int INTERVAL_BYTES = 4096;

    private final Segment segment;
    private final boolean checksCrc;
    private final int indexIntervalBytes;
    private final BatchJudge judge;
    private boolean refusesGaps;

    SegmentScrub(Segment segment, boolean checksCrc, int indexIntervalBytes, BatchJudge judge) {
        this.segment = segment;
        this.checksCrc = checksCrc;
        this.indexIntervalBytes = indexIntervalBytes;
        this.judge = judge;
    }

    /// Treats an offset gap between two batches as corruption, because the CRC does not cover the
    /// base offset.
    SegmentScrub refusingGaps() {
        refusesGaps = true;
        return this;
    }

    /// The result of the scan.
    ///
    /// @param nextOffset the offset after the last valid batch, or the base offset if there is none
    /// @param goodBytes the size of the valid prefix, which is all that recovery keeps
    /// @param cutBytes the number of bytes truncated
    /// @param flaw the reason why the scan stopped early; null if it did not
    /// @param soundBelow equal to `nextOffset`, unless the offsets decrease after the last valid
    ///     batch. That batch may then be the corrupt one, and this is the offset at which it should
    ///     start.
    public record Result(
            long nextOffset,
            int goodBytes,
            long cutBytes,
            @Nullable String flaw,
            long soundBelow) {}

    Result run(long trustedBelow) {
        long fileBytes = segment.file().sizeOnDisk();
        long end = checksCrc ? Math.min(fileBytes, Integer.MAX_VALUE) : segment.sizeBytes();
        int index = trustedEntry(trustedBelow, end);
        int start = index < 0 ? 0 : segment.offsets().position(index);
        long nextOffset = segment.baseOffset();
        forgetIndexBehind(index, start);

        segment.restart(start, segment.times().lastTimestamp(), segment.times().lastOffset());
        var scanner =
                new BatchScanner(
                        segment.file(),
                        checksCrc ? Scratch.forScan() : Scratch.forLookup(),
                        start,
                        end,
                        checksCrc);
        String disorder = null;
        long lastFrom = nextOffset; // The expected base offset of the last valid batch.
        // If the scan starts at an index entry, the expected offset of the first batch is unknown.
        boolean first = index >= 0;
        while (scanner.next()) {
            boolean gap = refusesGaps && !first && scanner.baseOffset() > nextOffset;
            disorder =
                    scanner.baseOffset() < nextOffset || gap || isOutOfReach(scanner)
                            ? "offset %s follows offset %s".formatted(scanner.baseOffset(), nextOffset - 1)
                            : judge.flawOf(scanner);
            if (disorder != null) {
                break;
            }
            first = false;
            lastFrom = nextOffset;
            nextOffset = scanner.lastOffset() + 1;
            segment.noteBatch(
                    (int) scanner.position(),
                    scanner.sizeBytes(),
                    scanner.lastOffset(),
                    scanner.maxTimestamp(),
                    indexIntervalBytes);
        }
        boolean fallsBehind = disorder != null && scanner.baseOffset() < nextOffset;
        long soundBelow = fallsBehind ? lastFrom : nextOffset;
        storeIndexes();
        String flaw = disorder != null ? disorder : scanner.flaw();
        if (!checksCrc) { // Only rebuild the indexes; a later read reports the corruption.
            segment.resize((int) end);
            if (flaw != null) {
                segment.forgetIndexes();
            }
            return new Result(nextOffset, (int) scanner.position(), 0, flaw, soundBelow);
        }
        int goodBytes = (int) scanner.position();
        segment.resize(goodBytes);
        if (fileBytes > goodBytes) {
            segment.file().truncate(goodBytes);
        }
        return new Result(nextOffset, goodBytes, fileBytes - goodBytes, flaw, soundBelow);
    }

    /// Returns true if the batch's relative offset is out of range, in which case the log would
    /// have rolled.
    private boolean isOutOfReach(BatchScanner batch) {
        long delta = batch.lastOffset() - segment.baseOffset();
        return batch.position() > 0 && (delta < 0 || delta > Integer.MAX_VALUE);
    }

    private void storeIndexes() {
        segment.offsets().file().store();
        segment.offsets().file().file().create();
        segment.times().file().store();
        segment.times().file().file().create();
    }

    /// Returns the last trusted offset index entry, where the scan starts, or -1 to scan the whole
    /// segment.
    private int trustedEntry(long trustedBelow, long fileBytes) {
        var offsets = segment.offsets();
        if (trustedBelow <= segment.baseOffset()
                || !offsets.isSane(fileBytes)
                || !segment.times().isSane(Long.MAX_VALUE)) {
            return -1;
        }
        // The indexes reach the disk independently, so ignore entries that the time index does not
        // cover.
        int index = offsets.floor(Math.min(trustedBelow - 1, segment.times().lastOffset()));
        if (index < 0) {
            return -1;
        }
        int position = offsets.position(index);
        if (!timesFit(offsets.offset(index), position)) {
            return -1;
        }
        var scanner = segment.scan(position, fileBytes, Scratch.forLookup());
        boolean fits = scanner.next() && scanner.lastOffset() == offsets.offset(index);
        return fits && BatchLayout.magic(scanner.header(), scanner.headerAt()) == BatchLayout.MAGIC
                ? index
                : -1;
    }

    /// Validates the time index entries that would be kept. The first and last must match a batch,
    /// which a torn entry does not; a torn entry between them would break the ordering. No batch
    /// before `position` may have a larger timestamp, which happens if the time index was written
    /// earlier than the offset index.
    private boolean timesFit(long lastOffset, int position) {
        int last = segment.times().floor(lastOffset);
        boolean sound = last < 0 || (isTimeOfBatch(0) && isTimeOfBatch(last));
        return sound && isYoungest(last, position);
    }

    private boolean isYoungest(int entry, int position) {
        var times = segment.times();
        long youngest = entry < 0 ? BatchLayout.NO_TIMESTAMP : times.timestamp(entry);
        long offset = entry < 0 ? segment.baseOffset() : times.offset(entry);
        var batch = segment.batchesFrom(segment.offsets().positionBefore(offset));
        while (batch.next() && batch.position() < position) {
            if (batch.maxTimestamp() > youngest) {
                return false;
            }
        }
        return true;
    }

    private boolean isTimeOfBatch(int entry) {
        var times = segment.times();
        long offset = times.offset(entry);
        var batch = segment.batchesFrom(segment.offsets().positionBefore(offset));
        boolean found = batch.next();
        while (found && batch.lastOffset() < offset) {
            found = batch.next();
        }
        return found
                && batch.lastOffset() == offset
                && batch.maxTimestamp() == times.timestamp(entry);
    }

    private void forgetIndexBehind(int index, int start) {
        if (index < 0) {
            segment.offsets().clear();
            segment.times().clear();
            return;
        }
        long offset = segment.offsets().offset(index);
        segment.offsets().truncateToPosition(start + 1);
        segment.times().truncateToOffset(offset + 1);
    }
}
