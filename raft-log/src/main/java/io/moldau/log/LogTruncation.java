package io.moldau.log;

import io.moldau.env.Invariant;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.Segment;

/// Truncates one log, partially or fully, in such a way that a crash cannot restore the removed
/// records. Confined to the partition's shard thread.
final class LogTruncation {
    private final LogContext context;
    private final LoadedLog loaded;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final LogBounds bounds;
    private final FlushState flushes;
    private final RecentPositions positions;
    private final LogCleaning cleaning;

    LogTruncation(
            LogContext context,
            LoadedLog loaded,
            LogBounds bounds,
            FlushState flushes,
            RecentPositions positions,
            LogCleaning cleaning) {
        this.context = context;
        this.loaded = loaded;
        this.segments = loaded.segments();
        this.epochs = loaded.epochs();
        this.producers = loaded.producers();
        this.bounds = bounds;
        this.flushes = flushes;
        this.positions = positions;
        this.cleaning = cleaning;
    }

    /// Removes the records at and after `offset`, which must be within the log.
    ///
    /// @throws CorruptLogException if the preceding batches are corrupt; the log is unchanged
    void truncateTo(long offset, int indexIntervalBytes) {
        Invariant.check(
                bounds.startOffset() <= offset && offset < bounds.endOffset(),
                "cannot truncate a log with offsets %s to %s at %s",
                bounds.startOffset(),
                bounds.endOffset(),
                offset);
        segments.deferredOps().runPending();
        int index = segments.floor(offset);
        int position = positionOf(offset, index);
        checkKeptHeaders(index, position);
        // Lower the recovery point before the files change, so that recovery validates everything
        // after the truncation point.
        flushes.onTruncation(offset);
        cleaning.beforeTruncation(offset);
        context.checkpointIfAbove().accept(loaded.partition(), offset);
        cleaning.checksums.beforeTruncation(index, offset);
        producers.truncateTo(offset);
        segments.dropFrom(index + 1);
        segments.get(index).truncateTo(offset, position, indexIntervalBytes);
        bounds.endAt(offset, segments.sizeBytes());
        truncateStateTo(offset);
        // Otherwise a crash could restore the truncated data after new appends.
        segments.get(index).files().toFlush().forEach(PooledFile::force);
        context.disk().syncDirectory(loaded.directory());
        cleaning.updateChecksums();
    }

    /// The checksums are computed again after a truncation, which would hide a corrupt header.
    private void checkKeptHeaders(int index, int position) {
        var headers = segments.headerCheck(index, bounds.endOffset());
        var corruption = position == 0 ? null : headers.verify(0, position - 1);
        if (corruption != null) {
            throw new CorruptLogException(corruption);
        }
    }

    /// @throws CorruptLogException if a corrupt header hides the position of `offset`
    void checkPositionOf(long offset) {
        var _ = positionOf(offset, segments.floor(offset));
    }

    /// Returns the position of the batch that contains `offset`, or the end of the batches before
    /// it. A corrupt header would give a wrong position, and the log would lack records below its
    /// end offset. Each batch must therefore follow its predecessor, and the first removed batch
    /// must be intact unless its predecessor ends at `offset`.
    private int positionOf(long offset, int index) {
        var segment = segments.get(index);
        if (offset <= segment.baseOffset()) {
            return 0;
        }
        long boundary = segment.search().batchBoundaryBefore(offset - 1);
        if (boundary > segment.baseOffset() && boundary < offset) {
            try {
                return scan(index, boundary, offset);
            } catch (CorruptLogException _) {
                // The index may be wrong, or point into a batch that Kafka has compacted.
            }
        }
        return scan(index, segment.baseOffset(), offset);
    }

    private int scan(int index, long from, long offset) {
        var segment = segments.get(index);
        long next = from;
        var batches = segment.batchesFrom(segment.positionOf(next));
        int end = (int) batches.position();
        while (next < offset) {
            if (!batches.next()) {
                if (batches.error() == null && cleaning.mayHaveGaps()) {
                    return end;
                }
                throw cannotLocate(offset, segment, end, next);
            }
            long gap = batches.baseOffset() - next;
            if (gap < 0 || (gap > 0 && !cleaning.mayHaveGaps())) {
                throw cannotLocate(offset, segment, end, next);
            }
            if (batches.lastOffset() >= offset) {
                if (!isIntact(batches, index)) {
                    throw cannotLocate(offset, segment, end, next);
                }
                return end;
            }
            next = batches.lastOffset() + 1;
            end = (int) batches.position() + batches.sizeBytes();
        }
        return end;
    }

    /// Checks the scanner's current batch, and advances the scanner.
    private boolean isIntact(BatchScanner batches, int index) {
        long lastOffset = batches.lastOffset();
        long from = batches.position();
        long to = from + batches.sizeBytes();
        return lastOffset < segments.endOffset(index, bounds.endOffset())
                && batches.verifyCrc()
                && (!batches.next() || batches.baseOffset() > lastOffset)
                && segments.headerCheck(index, bounds.endOffset()).verify(from, to) == null;
    }

    private static CorruptLogException cannotLocate(
            long offset, Segment segment, int position, long fromOffset) {
        var reason = "cannot locate offset " + offset;
        return new CorruptLogException(
                new LogCorruption(segment.file().path(), position, fromOffset, -1, reason));
    }

    /// Removes all records; the next record gets `offset`.
    void truncateFullyAndStartAt(long offset) {
        segments.deferredOps().runPending();
        long nowMs = context.clock().wallMs();
        flushes.onTruncation(Math.min(offset, bounds.startOffset()));
        cleaning.beforeTruncation(offset);
        context.checkpoint().run();
        producers.clear();
        segments.dropFrom(0);
        flushes.onFileCreated();
        segments.add(offset, nowMs);
        context.disk().syncDirectory(loaded.directory());
        bounds.restartAt(offset, segments.sizeBytes());
        truncateStateTo(offset);
        epochs.clear();
        epochs.store();
        segments.deferredOps().runPending();
        producers.clear();
        // Otherwise a crash could restore the deleted files next to new appends.
        context.disk().syncDirectory(loaded.directory());
        context.checkpoint().run();
    }

    private void truncateStateTo(long offset) {
        positions.clear();
        epochs.rebuildIfCorrupt(segments).truncateFromEnd(offset);
        producers.truncateTo(offset);
        cleaning.onTruncated(offset);
        Invariant.check(
                flushes.recoveryPoint() <= offset && cleaning.cleanedUpTo() <= offset,
                "recovery point %s or compacted offset %s is beyond the truncation to %s",
                flushes.recoveryPoint(),
                cleaning.cleanedUpTo(),
                offset);
        Invariant.check(
                segments.last().baseOffset() <= offset,
                "the segment at offset %s has survived the truncation to %s",
                segments.last().baseOffset(),
                offset);
    }
}
