package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.TimestampAndOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The read path of one log: translates offsets and timestamps to file ranges.
record LogReader(LogSegments segments, RecentPositions positions) {
    /// See [PartitionLog#read]. The requested offset must be within the log.
    ///
    /// @param scrubber validates the batches before they are returned, and handles missing records
    LogRead read(
            LogRead emptyRead,
            long limit,
            int maxBytes,
            boolean atLeastOneBatch,
            LogScrubber scrubber) {
        long offset = emptyRead.startOffset();
        long end = emptyRead.logEndOffset();
        for (int i = segments.floor(offset); offset < limit && i < segments.count(); i++) {
            var segment = segments.get(i);
            int position = startIn(segment, offset);
            int available = endPositionIn(i, limit, end) - position;
            if (available > 0) {
                int length = lengthAt(segment, position, available, maxBytes, atLeastOneBatch);
                if (length == 0) {
                    return emptyRead;
                }
                boolean isSearched = position != positions.find(offset);
                int validBytes = scrubber.validBytes(i, position, length, offset, isSearched);
                return emptyRead.with(
                        segment.slice(position, validBytes), segments.endOffset(i, end) < limit);
            }
            scrubber.checkHeaders(i, position, 0);
            if (segments.endOffset(i, end) >= limit) {
                break;
            }
        }
        if (offset < limit) {
            scrubber.onMissing(offset);
        }
        return emptyRead;
    }

    /// Returns an offset slightly past the end of `read`, at most `limit`.
    long upperBoundOffset(LogRead read, long limit) {
        int index = segments.floor(read.startOffset());
        var slice = read.slice();
        if (index < 0 || positionIn(segments.get(index), read.startOffset()) != slice.position()) {
            index++; // The start offset is past the last batch of that segment.
        }
        if (index >= segments.count()) {
            return limit;
        }
        long end = slice.position() + slice.length();
        long bound = segments.get(index).search().offsetAfter((int) end);
        return Math.min(limit, bound < 0 ? segments.endOffset(index, limit) : bound);
    }

    /// See [PartitionLog#readWhole]. `offset` must be within the log.
    @Nullable WholeBatches readWhole(long offset, long end, int maxBytes, LogScrubber scrubber) {
        for (int i = segments.floor(offset); offset < end && i < segments.count(); i++) {
            var segment = segments.get(i);
            int position = startIn(segment, offset);
            int available = endPositionIn(i, end, end) - position;
            int bytes = Math.clamp(available, 0, Math.max(1, maxBytes));
            int validBytes = scrubber.checkHeaders(i, position, bytes);
            if (validBytes >= 0 || available > maxBytes) {
                return readUpTo(
                        segment,
                        offset,
                        position,
                        validBytes < 0 ? bytes : Math.min(validBytes, bytes));
            }
            if (available > 0) {
                return new WholeBatches(
                        segment.slice(position, available), segments.endOffset(i, end));
            }
        }
        if (offset < end) {
            scrubber.onMissing(offset);
        }
        return null;
    }

    /// See [ScannedBatches#of].
    ScannedBatches scan(long first, long last, long limit, int maxBytes, LogScrubber scrubber) {
        for (int i = segments.floor(first); i < segments.count(); i++) {
            var segment = segments.get(i);
            int position = startIn(segment, first);
            if (position < segment.sizeBytes()) {
                var batches = headersFrom(segment, position, first, last, limit, maxBytes);
                if (batches.getFirst().baseOffset() >= limit) {
                    break;
                }
                int length = batches.getLast().endPosition() - position;
                boolean isSearched = position != positions.find(first);
                int validEnd =
                        position + scrubber.validBytes(i, position, length, first, isSearched);
                batches.removeIf(
                        batch -> batch.endPosition() > validEnd || batch.lastOffset() >= limit);
                if (batches.isEmpty()) {
                    return new ScannedBatches(null, batches, first);
                }
                var end = batches.getLast();
                positions.onRead(end.lastOffset() + 1, end.endPosition());
                if (last < end.lastOffset() && last >= end.baseOffset()) {
                    positions.onRead(last + 1, end.position());
                }
                return new ScannedBatches(segment::slice, batches, end.lastOffset() + 1);
            }
            scrubber.checkHeaders(i, position, 0);
        }
        scrubber.onMissing(first);
        return new ScannedBatches(null, List.of(), limit);
    }

    /// Returns at least one batch.
    private static List<ScannedBatches.Batch> headersFrom(
            Segment segment, int position, long first, long last, long limit, int maxBytes) {
        var batches = segment.batchesFrom(position);
        var found = headers(batches, last, limit, maxBytes);
        if (found.isEmpty()) {
            throw segment.corruptionError(batches, first);
        }
        return found;
    }

    /// The caller skips a batch without data records instead of sending it to a client that
    /// verifies it, so its CRC is verified here.
    static List<ScannedBatches.Batch> headers(
            BatchScanner batches, long last, long limit, int maxBytes) {
        var found = new ArrayList<ScannedBatches.Batch>();
        long position = batches.position();
        while ((found.isEmpty() || found.getLast().lastOffset() < last) && batches.next()) {
            boolean fits =
                    batches.baseOffset() < limit
                            && batches.position() + batches.sizeBytes() - position <= maxBytes;
            if ((!fits && !found.isEmpty())
                    || (!batches.hasDataRecords() && !batches.verifyCrc())) {
                break;
            }
            var header = batches.header();
            long producerId =
                    BatchLayout.isTransactional(header, batches.headerAt())
                            ? BatchLayout.producerId(header, batches.headerAt())
                            : BatchLayout.NO_PRODUCER_ID;
            found.add(
                    new ScannedBatches.Batch(
                            batches.baseOffset(),
                            batches.lastOffset(),
                            (int) batches.position(),
                            batches.sizeBytes(),
                            batches.hasDataRecords(),
                            producerId));
        }
        return found;
    }

    /// See [PartitionLog#nextRecord].
    Optional<TimestampOffset> nextRecord(long offset, long end) {
        int first = Math.max(0, segments.floor(offset));
        for (int i = first; offset < end && i < segments.count(); i++) {
            var segment = segments.get(i);
            if (segment.baseOffset() >= end) {
                break;
            }
            var batches = segment.batchesFrom(startIn(segment, offset));
            while (batches.next() && batches.baseOffset() < end) {
                if (batches.hasDataRecords()) {
                    return Optional.of(
                            new TimestampOffset(
                                    batches.firstTimestamp(),
                                    Math.max(offset, batches.baseOffset()),
                                    batches.leaderEpoch()));
                }
            }
            if (batches.error() != null) {
                throw segment.corruptionError(batches, offset);
            }
        }
        return Optional.empty();
    }

    /// See [PartitionLog#batchStart]. `offset` must be below the log end offset. Corruption is
    /// ignored here; a later read reports it.
    long batchStart(long offset) {
        int index = segments.floor(offset);
        if (index < 0 || offset == segments.get(index).baseOffset()) {
            return offset;
        }
        var segment = segments.get(index);
        try {
            var batches = segment.batchesFrom(positionIn(segment, offset));
            return batches.next() ? Math.min(offset, batches.baseOffset()) : offset;
        } catch (CorruptLogException _) {
            return offset;
        }
    }

    long bytesFrom(long offset) {
        int first = Math.max(0, segments.floor(offset));
        long bytes = -positionIn(segments.get(first), offset);
        for (int i = first; i < segments.count(); i++) {
            bytes += segments.get(i).sizeBytes();
        }
        return bytes;
    }

    /// Returns the end offset of the last batch below `offset`, 0 if there is none, or `offset` if
    /// corruption hides it.
    long previousBatchEnd(long offset) {
        long end = 0;
        try {
            for (int i = segments.floor(offset - 1); i >= 0 && end == 0; i--) {
                var segment = segments.get(i);
                long from = segment.search().batchBoundaryBefore(offset - 1);
                var batches = segment.batchesFrom(segment.positionOf(from));
                while (batches.next() && batches.lastOffset() < offset) {
                    end = batches.lastOffset() + 1;
                }
                if (batches.error() != null) {
                    return offset;
                }
            }
        } catch (CorruptLogException _) {
            return offset;
        }
        return end;
    }

    /// Returns as many whole batches as fit in `maxBytes`, and at least one.
    private WholeBatches readUpTo(Segment segment, long offset, int position, int maxBytes) {
        var batches = segment.batchesFrom(position);
        int length = 0;
        long nextOffset = -1;
        while (batches.next() && (length == 0 || length + batches.sizeBytes() <= maxBytes)) {
            length += batches.sizeBytes();
            nextOffset = batches.lastOffset() + 1;
        }
        if (length == 0) {
            throw segment.corruptionError(batches, offset);
        }
        positions.onRead(nextOffset, position + length);
        return new WholeBatches(segment.slice(position, length), nextOffset);
    }

    private static int lengthAt(
            Segment segment, int position, int available, int maxBytes, boolean atLeastOneBatch) {
        if (maxBytes >= available) {
            return available;
        }
        int first = segment.search().batchBytesAt(position);
        if (first <= maxBytes) {
            return maxBytes;
        }
        return atLeastOneBatch ? first : 0;
    }

    /// Like [#positionIn], for the first offset of a read.
    private int startIn(Segment segment, long offset) {
        int position = offset <= segment.baseOffset() ? 0 : positions.find(offset);
        return position < 0 ? segment.search().startOf(offset) : position;
    }

    private int positionIn(Segment segment, long offset) {
        if (offset <= segment.baseOffset()) {
            return 0;
        }
        int position = positions.find(offset);
        return position < 0 ? segment.positionOf(offset) : position;
    }

    private int endPositionIn(int index, long limit, long logEndOffset) {
        var segment = segments.get(index);
        if (segments.endOffset(index, logEndOffset) > limit) {
            return positionIn(segment, limit);
        }
        if (index == segments.count() - 1) { // The next fetch will start here.
            positions.onRead(logEndOffset, segment.sizeBytes());
        }
        return segment.sizeBytes();
    }

    Optional<TimestampOffset> offsetForTimestamp(long timestampMs, long fromOffset) {
        for (int i = Math.max(0, segments.floor(fromOffset)); i < segments.count(); i++) {
            var segment = segments.get(i);
            if (segment.checkedMaxTimestamp() >= timestampMs) {
                var found = segment.search().firstAtOrAfter(timestampMs, fromOffset);
                if (found.isPresent()) {
                    return found.map(LogReader::toTimestampOffset);
                }
            }
        }
        return Optional.empty();
    }

    Optional<TimestampOffset> maxTimestamp(long fromOffset) {
        if (segments.isEmpty()) {
            return Optional.empty();
        }
        int first = Math.max(0, segments.floor(fromOffset));
        var found = segments.get(first).search().maxTimestampRecord(fromOffset);
        long largestTimestamp =
                found.map(TimestampAndOffset::timestampMs).orElse(BatchLayout.NO_TIMESTAMP);
        Segment later = null;
        for (int i = first + 1; i < segments.count(); i++) {
            if (segments.get(i).checkedMaxTimestamp() > largestTimestamp) {
                later = segments.get(i);
                largestTimestamp = later.maxTimestamp();
            }
        }
        return (later == null ? found : later.search().maxTimestampRecord(fromOffset))
                .map(LogReader::toTimestampOffset);
    }

    private static TimestampOffset toTimestampOffset(TimestampAndOffset point) {
        return new TimestampOffset(point.timestampMs(), point.offset(), point.leaderEpoch());
    }
}
