package io.moldau.log.segment;

import io.moldau.env.Disk;
import io.moldau.log.batch.BatchLayout;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// A log segment: a file of record batches, named after its base offset, with its offset and time
/// indexes.
///
/// An idle segment holds no file descriptor and no index data in memory. Must be used on the
/// partition's shard thread.
public final class Segment {
    /// The most batches in one [#append]. Their index entries must fit in an index's buffer.
    public static final int APPEND_BATCHES_MAX = 64;

    private static final long UNKNOWN = Long.MIN_VALUE;

    /// A [TimeIndexCheck] of more bytes than this is left to another thread.
    private static final int CHECK_BYTES_MAX = 64 * 1024;

    private final long baseOffset;
    private final long createdMs;
    private final boolean isCopy;
    private final PooledFile log;
    private final OffsetIndex offsetIndex;
    private final TimeIndex timeIndex;
    private final SegmentFiles files;
    private final SegmentSearch search = new SegmentSearch(this);
    private int sizeBytes;
    private int bytesSinceEntry;
    private long maxTimestamp = UNKNOWN;
    private long maxTimestampOffset;
    private @Nullable TimeIndexCheck timeIndexCheck; // Null if `maxTimestamp` is certain.
    private @Nullable TimeIndexCoverage timeIndexCoverage;
    private long firstTimestamp = UNKNOWN;
    private boolean tornTail;
    private volatile int truncations;

    private Segment(
            Disk disk,
            FilePool pool,
            Path directory,
            long baseOffset,
            String suffix,
            long createdMs) {
        this.baseOffset = baseOffset;
        this.createdMs = createdMs;
        this.isCopy = false;
        this.log = new PooledFile(disk, pool, directory, baseOffset, SegmentNames.LOG, suffix);
        this.offsetIndex = new OffsetIndex(log.sibling(SegmentNames.OFFSET_INDEX), baseOffset);
        this.timeIndex = new TimeIndex(log.sibling(SegmentNames.TIME_INDEX), baseOffset);
        this.files = new SegmentFiles(log, offsetIndex.file().file(), timeIndex.file().file());
    }

    private Segment(Segment original) {
        this.baseOffset = original.baseOffset;
        this.createdMs = original.createdMs;
        this.isCopy = true;
        this.log = original.log;
        this.offsetIndex = original.offsetIndex.copy();
        this.timeIndex = new TimeIndex(original.timeIndex.file().copy(), baseOffset);
        this.files = original.files;
        this.sizeBytes = original.sizeBytes;
        this.maxTimestamp = original.maxTimestamp;
        this.maxTimestampOffset = original.maxTimestampOffset;
        this.timeIndexCheck = original.timeIndexCheck;
        this.truncations = original.truncations;
    }

    /// Returns a view of the present batches, which another thread may [search][#search()]. It
    /// throws instead of repairing an index.
    public Segment copyForSearch() {
        return new Segment(this);
    }

    boolean isCopy() {
        return isCopy;
    }

    /// Keeps what a search of `copy` has loaded, if it still applies.
    public void learnFrom(Segment copy) {
        if (maxTimestamp == UNKNOWN && sizeBytes == copy.sizeBytes) {
            maxTimestamp = copy.maxTimestamp;
            maxTimestampOffset = copy.maxTimestampOffset;
            timeIndexCheck = copy.timeIndexCheck;
        }
    }

    /// Returns false if all records are known to be older than `timestampMs`. Does no I/O.
    public boolean mayReach(long timestampMs) {
        return maxTimestamp == UNKNOWN
                || maxTimestamp >= timestampMs
                || (timeIndexCheck != null
                        && timeIndexCheck.result() != TimeIndexCheck.Result.COMPLETE);
    }

    /// Opens an existing segment. Reads only the size of its file.
    public static Segment open(
            Disk disk, FilePool pool, Path directory, long baseOffset, long nowMs) {
        return openWithSuffix(disk, pool, directory, baseOffset, "", nowMs);
    }

    /// Like [#open], for files with a suffix.
    ///
    /// @param suffix a suffix from [SegmentNames]
    public static Segment openWithSuffix(
            Disk disk, FilePool pool, Path directory, long baseOffset, String suffix, long nowMs) {
        var segment = new Segment(disk, pool, directory, baseOffset, suffix, nowMs);
        segment.sizeBytes = (int) Math.min(segment.log.sizeOnDisk(), Integer.MAX_VALUE);
        return segment;
    }

    /// Creates a new segment. Deletes any files of the same names that an interrupted deletion
    /// left.
    public static Segment create(
            Disk disk, FilePool pool, Path directory, long baseOffset, long nowMs) {
        return createWithSuffix(disk, pool, directory, baseOffset, "", nowMs);
    }

    /// Like [#create], for a segment that will replace others and whose files have a suffix until
    /// then.
    ///
    /// @param suffix a suffix from [SegmentNames]
    public static Segment createWithSuffix(
            Disk disk, FilePool pool, Path directory, long baseOffset, String suffix, long nowMs) {
        var segment = new Segment(disk, pool, directory, baseOffset, suffix, nowMs);
        segment.offsetIndex.file().initEmpty();
        segment.timeIndex.file().initEmpty();
        segment.files.transactionFile().remove();
        segment.log.remove();
        segment.log.create();
        segment.maxTimestamp = BatchLayout.NO_TIMESTAMP;
        segment.maxTimestampOffset = baseOffset;
        return segment;
    }

    public long baseOffset() {
        return baseOffset;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /// Returns a counter that changes whenever batches are removed from the end.
    public int truncations() {
        return truncations;
    }

    /// Returns the `.log` file.
    public PooledFile file() {
        return log;
    }

    /// Returns all files of the segment.
    public SegmentFiles files() {
        return files;
    }

    /// Truncates the transaction index to the markers below `recoveryPoint`, which were flushed.
    public void recoverTransactions(long recoveryPoint) {
        files.transactions().truncateTo(recoveryPoint, this::isAborted);
    }

    private boolean isAborted(AbortedTransaction transaction) {
        var batch =
                scan(positionOf(transaction.lastOffset()), sizeBytes, ScratchBuffers.forLookup());
        return batch.next()
                && batch.baseOffset() == transaction.lastOffset()
                && BatchLayout.isControl(batch.header(), batch.headerAt())
                && BatchLayout.producerId(batch.header(), batch.headerAt())
                        == transaction.producerId();
    }

    /// Appends up to [#APPEND_BATCHES_MAX] batches whose offsets are already assigned, in a single
    /// write. Leaves the buffer's position unchanged.
    ///
    /// @throws UncheckedIOException on a disk error. The segment then contains the batches that
    ///   were written completely, as [#sizeBytes()] shows, and no part of the others.
    public void append(ByteBuffer batches, int indexIntervalBytes) {
        loadMaxTimestamp();
        truncateTornTail();
        int entries = indexEntriesFor(batches, indexIntervalBytes);
        if (entries > 0) { // Nothing may fail after the write.
            offsetIndex.file().reserve(entries);
            timeIndex.reserve(entries);
        }
        int begin = batches.position();
        try {
            log.write(batches, sizeBytes);
        } catch (UncheckedIOException e) {
            tornTail = true;
            throw e;
        } finally {
            // Recovery would find every complete batch, so each must be part of the segment.
            addWritten(batches, begin, batches.position(), indexIntervalBytes);
            batches.position(begin);
        }
    }

    private int indexEntriesFor(ByteBuffer batches, int interval) {
        int entries = 0;
        long sinceEntry = bytesSinceEntry;
        for (int at = batches.position(); at < batches.limit(); ) {
            if (sinceEntry > interval) {
                entries++;
                sinceEntry = 0;
            }
            int count = (int) BatchLayout.sizeBytes(batches, at);
            sinceEntry += count;
            at += count;
        }
        return entries;
    }

    /// Adds the complete batches between the indexes `begin` and `end`, which are in the file.
    private void addWritten(ByteBuffer batches, int begin, int end, int interval) {
        int at = begin;
        while (at < end && BatchLayout.sizeBytes(batches, at) <= end - at) {
            int count = (int) BatchLayout.sizeBytes(batches, at);
            long timestamp = BatchLayout.maxTimestamp(batches, at);
            int position = sizeBytes;
            sizeBytes = position + count;
            if (position == 0) {
                firstTimestamp = timestamp;
            }
            indexBatch(position, count, BatchLayout.lastOffset(batches, at), timestamp, interval);
            at += count;
        }
    }

    /// Like [#append], for any number of batches and a segment that is discarded after an error.
    public void appendAll(ByteBuffer batches, int indexIntervalBytes) {
        int begin = batches.position();
        int position = sizeBytes;
        if (batches.remaining() > Integer.MAX_VALUE - position) {
            throw new IllegalStateException("%s would exceed 2 GB".formatted(log.path()));
        }
        log.write(batches, position);
        sizeBytes = position + batches.position() - begin;
        for (int at = begin; at < batches.position(); ) {
            int count = (int) BatchLayout.sizeBytes(batches, at);
            long timestamp =
                    BatchLayout.recordCount(batches, at) == 0
                            ? BatchLayout.NO_TIMESTAMP
                            : BatchLayout.maxTimestamp(batches, at);
            indexBatch(
                    position + at - begin,
                    count,
                    BatchLayout.lastOffset(batches, at),
                    timestamp,
                    indexIntervalBytes);
            at += count;
        }
    }

    /// Updates the max timestamp for a batch, and adds index entries if the index interval is
    /// exceeded.
    void indexBatch(
            int position, int count, long lastOffset, long batchMaxTimestamp, int interval) {
        if (batchMaxTimestamp > maxTimestamp) {
            maxTimestamp = batchMaxTimestamp;
            maxTimestampOffset = lastOffset;
        }
        if (bytesSinceEntry > interval) {
            offsetIndex.add(lastOffset, position);
            timeIndex.add(maxTimestamp, maxTimestampOffset);
            bytesSinceEntry = 0;
        }
        bytesSinceEntry += count;
    }

    /// Truncates any bytes that a failed write left after the last batch.
    private void truncateTornTail() {
        if (tornTail) {
            log.truncate(sizeBytes);
            tornTail = false;
        }
    }

    /// Returns true if the batches could exceed the segment size, the relative offset range or an
    /// index size.
    public boolean isFullFor(
            int batches, long batchBytes, long lastOffset, int bytesMax, int indexBytesMax) {
        return sizeBytes > 0
                && (sizeBytes + batchBytes > bytesMax
                        || lastOffset - baseOffset > Integer.MAX_VALUE
                        || (offsetIndex.file().count() + (long) batches) * OffsetIndex.ENTRY_BYTES
                                > indexBytesMax
                        || (timeIndex.file().count() + (long) batches) * TimeIndex.ENTRY_BYTES
                                > indexBytesMax);
    }

    /// Returns the age of the segment, based on record timestamps if available and otherwise on its
    /// creation time.
    public long ageMs(long batchTimestampMs, long nowMs) {
        long first = firstTimestamp();
        return first >= 0 && batchTimestampMs >= 0 ? batchTimestampMs - first : nowMs - createdMs;
    }

    /// Returns the timestamp of the first batch, or the creation time if there is none.
    public long startedMs() {
        long first = sizeBytes == 0 ? BatchLayout.NO_TIMESTAMP : firstTimestamp();
        return first >= 0 ? first : createdMs;
    }

    /// Like [#startedMs], but returns the creation time while that timestamp is in the future.
    public long localStartedMs(long nowMs) {
        long started = startedMs();
        return started <= nowMs ? started : createdMs;
    }

    /// Returns the timestamp of the first batch, or -1 if there is none. Skips the empty batches
    /// that compaction leaves at the start of a leader epoch, which have no timestamp.
    public long firstTimestampMs() {
        return firstTimestamp() >= 0 ? firstTimestamp() : search.firstDataTimestamp();
    }

    private long firstTimestamp() {
        if (firstTimestamp == UNKNOWN) {
            var scanner = scan(0, sizeBytes, ScratchBuffers.forLookup());
            firstTimestamp = scanner.next() ? scanner.maxTimestamp() : BatchLayout.NO_TIMESTAMP;
        }
        return firstTimestamp;
    }

    /// Returns the largest record timestamp, or -1 if the records have none.
    public long maxTimestamp() {
        loadMaxTimestamp();
        return maxTimestamp;
    }

    /// Like [#maxTimestamp], but first completes the check of the time index, which can take long.
    public long checkedMaxTimestamp() {
        var check = pendingTimeIndexCheck();
        if (check != null) {
            check.run();
        }
        return maxTimestamp();
    }

    /// Returns the work, for any thread, that finds out whether [#maxTimestamp] is too low because
    /// the time index is damaged. Returns null if the timestamp is certain.
    public @Nullable Runnable pendingTimeIndexCheck() {
        loadMaxTimestamp();
        return timeIndexCheck;
    }

    /// Returns true if the time index is known to lack no entry. Does no I/O.
    boolean isMaxTimestampCertain() {
        return maxTimestamp != UNKNOWN && timeIndexCheck == null;
    }

    /// Returns the last stated coverage, which may no longer hold.
    public @Nullable TimeIndexCoverage timeIndexCoverage() {
        return timeIndexCoverage;
    }

    public void setTimeIndexCoverage(TimeIndexCoverage coverage) {
        timeIndexCoverage = coverage;
    }

    /// Returns the last offset of the batch with the largest timestamp.
    long maxTimestampOffset() {
        loadMaxTimestamp();
        return maxTimestampOffset;
    }

    /// Returns the timestamp that retention uses: the largest record timestamp, or else the file's
    /// modification time.
    public long largestTimestampMs() {
        long largest = maxTimestamp();
        return largest >= 0 || !log.exists() ? largest : log.disk().lastModifiedMs(log.path());
    }

    /// Returns the time from which the local retention of a tiered log counts: as in Kafka, the
    /// file's modification time while [#largestTimestampMs] is in the future. Likewise if
    /// corruption hides it.
    public long localTimestampMs(long nowMs) {
        long largest;
        try {
            largest = largestTimestampMs();
        } catch (CorruptLogException _) {
            largest =
                    Long.MAX_VALUE; // Its intact batches are uploaded, and then it must be deleted.
        }
        return largest <= nowMs || !log.exists() ? largest : log.disk().lastModifiedMs(log.path());
    }

    void loadMaxTimestamp() {
        if (maxTimestamp == UNKNOWN) {
            readMaxTimestamp();
        }
        var result =
                timeIndexCheck == null ? TimeIndexCheck.Result.PENDING : timeIndexCheck.result();
        if (result == TimeIndexCheck.Result.SHORTENED) {
            rebuildIndexes();
        } else if (result == TimeIndexCheck.Result.COMPLETE) {
            timeIndexCheck = null;
        }
    }

    private void readMaxTimestamp() {
        if (sizeBytes > 0 && !(timeIndex.file().isWellFormed() && search.isLastTimeEntryValid())) {
            rebuildIndexes();
            return;
        }
        maxTimestamp = timeIndex.lastTimestamp();
        maxTimestampOffset = timeIndex.lastOffset();
        if (sizeBytes > 0) {
            scanTailTimestamps();
        }
        offsetIndex.file().releaseWindow();
        timeIndex.file().releaseWindow();
    }

    /// Scans the batches from the last offset index entry on. The largest timestamp may be among
    /// them, and the time index may have lost its last entries and still look valid.
    private void scanTailTimestamps() {
        int last = offsetIndex.file().isWellFormed() ? offsetIndex.file().count() - 1 : 0;
        int start =
                last < 0 ? 0 : last < offsetIndex.file().count() ? offsetIndex.position(last) : -1;
        if (start < 0 || start >= sizeBytes) {
            rebuildIndexes();
            return;
        }
        int lastEntryPosition = offsetIndex.positionBefore(maxTimestampOffset);
        if (lastEntryPosition < start) {
            timeIndexCheck = new TimeIndexCheck(log, lastEntryPosition, start, maxTimestamp);
            if (start - lastEntryPosition <= CHECK_BYTES_MAX) {
                timeIndexCheck.run();
            }
        }
        var scanner = batchesFrom(start);
        boolean isIndexedBatch = last >= 0; // The time index must already cover the indexed batch.
        while (scanner.next()) {
            if (scanner.maxTimestamp() > maxTimestamp) {
                if (isIndexedBatch) {
                    rebuildIndexes();
                    return;
                }
                maxTimestamp = scanner.maxTimestamp();
                maxTimestampOffset = scanner.lastOffset();
            }
            isIndexedBatch = false;
        }
    }

    /// See [SegmentSearch#positionOf].
    public int positionOf(long offset) {
        return search.positionOf(offset);
    }

    /// Returns the offset and timestamp lookups for this segment.
    public SegmentSearch search() {
        return search;
    }

    public FileSlice slice(int position, int length) {
        var open = log.acquire();
        try {
            return open.slice(position, length);
        } finally {
            open.release();
        }
    }

    /// Visits the header of every batch, starting with the one that contains `fromOffset`.
    ///
    /// @throws CorruptLogException if a batch header is invalid
    public void visit(long fromOffset, BatchVisitor visitor) {
        int start = positionOf(fromOffset);
        var scanner = scan(start, sizeBytes, ScratchBuffers.forLookup());
        long latest = fromOffset;
        while (scanner.next()) {
            latest = Math.max(fromOffset, scanner.baseOffset());
            visitor.visit(scanner);
        }
        if (scanner.error() != null) {
            // The size field of the last valid batch led here, so that batch may be the corrupt
            // one.
            throw corruptionError(scanner, latest);
        }
    }

    /// Returns the exception for an invalid batch that `scanner` found where records from
    /// `fromOffset` on were expected.
    public CorruptLogException corruptionError(BatchScanner scanner, long fromOffset) {
        return new CorruptLogException(
                new LogCorruption(
                        log.path(),
                        scanner.position(),
                        fromOffset,
                        scanner.corruptEndOffset(),
                        scanner.error()));
    }

    /// Returns the check of the present batches against the segment's checksums.
    ///
    /// @param endOffset the end offset of the segment
    public HeaderCheck headerCheck(long endOffset) {
        var checksums = files.storedChecksums();
        int bytes = sizeBytes;
        return checksums == null
                ? HeaderCheck.NONE
                : (from, to) -> checksums.verify(from, to, bytes, endOffset);
    }

    /// Deletes checksums that cover batches which the segment no longer has. Returns true if it
    /// did.
    public boolean discardChecksumsOfLostBatches() {
        var checksums = files.storedChecksums();
        return checksums != null && checksums.exceeds(sizeBytes) && checksums.discard();
    }

    /// Starts a verification of the whole segment, which must end at `endOffset`.
    ///
    /// @param epochs maps an offset to its leader epoch, or to -1 if that is unknown
    /// @param visitor receives every valid batch
    public SegmentCheck check(long endOffset, LongToIntFunction epochs, BatchVisitor visitor) {
        return new SegmentCheck(
                        log.path(),
                        log.acquire(),
                        sizeBytes,
                        baseOffset,
                        endOffset,
                        epochs,
                        visitor)
                .comparingWith(headerCheck(endOffset));
    }

    /// Like [#check], for the part of the active segment below `endOffset`, which must be the start
    /// of a batch.
    public SegmentCheck checkUpTo(long endOffset, LongToIntFunction epochs) {
        int bytes = positionOf(endOffset);
        return new SegmentCheck(
                        log.path(), log.acquire(), bytes, baseOffset, endOffset, epochs, _ -> {})
                .comparingWith(headerCheck(endOffset));
    }

    /// Like [#check], but starts at the last indexed batch at or before `offset`.
    ///
    /// @param endOffset the end offset of the segment
    public SegmentCheck checkNear(long offset, long endOffset, LongToIntFunction epochs) {
        repairOffsetIndex();
        int position = offsetIndex.positionBefore(offset);
        var batches = batchesFrom(position);
        boolean isValid = batches.next() && batches.baseOffset() <= offset;
        long first = isValid ? batches.baseOffset() : offset;
        return new SegmentCheck(
                        log.path(), log.acquire(), sizeBytes, first, endOffset, epochs, position)
                .comparingWith(headerCheck(endOffset));
    }

    /// Returns a header scanner that starts at `position`, which must be the start of a batch. It
    /// shares a thread-local buffer, so it is valid only until the next call.
    public BatchScanner batchesFrom(int position) {
        return scan(position, sizeBytes, ScratchBuffers.forLookup());
    }

    BatchScanner scan(long start, long end, ByteBuffer scratch) {
        return new BatchScanner(log, scratch, start, end, false);
    }

    /// Completes and writes the indexes when no more batches will be appended.
    public void seal() {
        truncateTornTail();
        if (maxTimestamp != UNKNOWN) {
            timeIndex.add(maxTimestamp, maxTimestampOffset);
        }
        offsetIndex.file().seal();
        timeIndex.file().seal();
    }

    /// Truncates the segment at `position`, the start of the batch that contains `offset`.
    public void truncateTo(long offset, int position, int indexIntervalBytes) {
        if (position < sizeBytes) {
            int count = truncations + 1; // Only the shard writes it.
            truncations = count;
            log.truncate(position);
            search.clearCache();
            sizeBytes = position;
            files.transactions().truncateTo(offset);
            new SegmentRecovery(this, false, indexIntervalBytes, BatchCheck.NONE).run(offset);
        }
    }

    /// Validates the unflushed part of the segment and truncates the file at the first invalid
    /// batch.
    ///
    /// @param recoveryPoint offsets below this were flushed
    /// @param gapless true if each batch must start at the end offset of the previous one
    /// @param batchCheck an additional check for every batch that is read
    public SegmentRecovery.Result recover(
            long recoveryPoint, int indexIntervalBytes, boolean gapless, BatchCheck batchCheck) {
        tornTail = false;
        // A killed process may have truncated these files.
        log.markUnsynced();
        if (files.transactions().file().exists()) {
            files.transactions().file().markUnsynced();
        }
        files.indexes().forEach(PooledFile::markUnsynced);
        var recovery = new SegmentRecovery(this, true, indexIntervalBytes, batchCheck);
        return (gapless ? recovery.rejectingGaps() : recovery).run(recoveryPoint);
    }

    /// Validates all batches and rebuilds the indexes, or deletes them if a batch is invalid. The
    /// records stay as they are.
    public SegmentRecovery.Result verify(int indexIntervalBytes) {
        tornTail = false;
        files.indexes().forEach(PooledFile::markUnsynced);
        return new SegmentRecovery(this, true, indexIntervalBytes, BatchCheck.NONE)
                .keepingCorruption()
                .run(baseOffset());
    }

    /// Rewrites the file's content in place, so that the next sync writes all of it again.
    public void rewrite() {
        var buffer = ScratchBuffers.forScan();
        for (int position = 0; position < sizeBytes; position += buffer.limit()) {
            buffer.clear().limit(Math.min(buffer.capacity(), sizeBytes - position));
            log.read(buffer, position);
            log.write(buffer.flip(), position);
        }
    }

    /// Rebuilds the indexes if the offset index is missing or has a partial entry.
    void repairOffsetIndex() {
        if (sizeBytes > 2 * BatchLayout.HEADER_BYTES && !offsetIndex.file().isWellFormed()) {
            rebuildIndexes();
        }
    }

    /// Deletes the indexes. If they covered only the batches before a corrupt one, every lookup of
    /// a later offset would lead to the corrupt batch.
    void deleteIndexes() {
        offsetIndex.clear();
        timeIndex.clear();
        offsetIndex.file().file().remove();
        timeIndex.file().file().remove();
        maxTimestamp = UNKNOWN;
        timeIndexCheck = null;
    }

    void rebuildIndexes() {
        if (isCopy) {
            throw new IllegalStateException(
                    "the indexes of %s need a repair".formatted(log.path()));
        }
        int bytes = sizeBytes;
        SegmentRecovery.Result result;
        try {
            result =
                    new SegmentRecovery(
                                    this, false, SegmentRecovery.INTERVAL_BYTES, BatchCheck.NONE)
                            .run(0);
        } finally {
            search.clearCache();
            sizeBytes = bytes; // Restore the size even after a disk error: no records were removed.
        }
        if (result.error() != null) {
            throw new CorruptLogException(
                    new LogCorruption(
                            log.path(),
                            result.validBytes(),
                            result.validEndOffset(),
                            -1,
                            result.error()));
        }
    }

    OffsetIndex offsetIndex() {
        return offsetIndex;
    }

    TimeIndex timeIndex() {
        return timeIndex;
    }

    /// Resets the segment's state to the starting point of a recovery scan.
    void resetState(int newSizeBytes, long newMaxTimestamp, long newMaxTimestampOffset) {
        search.clearCache();
        sizeBytes = newSizeBytes;
        maxTimestamp = newMaxTimestamp;
        maxTimestampOffset = newMaxTimestampOffset;
        timeIndexCheck = null;
        firstTimestamp = UNKNOWN;
        bytesSinceEntry = 0;
    }

    void resize(int newSizeBytes) {
        search.clearCache();
        sizeBytes = newSizeBytes;
    }
}
