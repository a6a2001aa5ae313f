package io.moldau.broker.tiering.format;

import io.moldau.log.TimestampOffset;
import io.moldau.log.segment.RecordSearch;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.Optional;

/// Finds remote records by timestamp, among those from a log's start offset up to `endOffset`. The
/// indexes exclude all chunks but the one with the result, and those that these bounds cut. Blocks.
public record TimestampSearch(
        SegmentReader reader, ChunkBuffers buffers, TieredLog log, long endOffset) {
    /// Returns the first record whose timestamp is at least `timestampMs`.
    public Optional<TimestampOffset> firstAtOrAfter(long timestampMs) throws IOException {
        var found = new TimestampOffset[1];
        reader.visit(
                log,
                range ->
                        range.getStartOffset() < endOffset
                                && range.getMaxTimestampMs() >= timestampMs,
                segment -> {
                    found[0] = firstIn(segment, timestampMs).orElse(null);
                    return found[0] != null;
                });
        return Optional.ofNullable(found[0]);
    }

    private Optional<TimestampOffset> firstIn(RemoteSegment segment, long timestampMs)
            throws IOException {
        long startOffset = segment.getStartOffset();
        for (var chunk : reader.index(log, segment).getChunksList()) {
            if (startOffset < endOffset
                    && chunk.getEndOffset() > log.getStartOffset()
                    && chunk.getMaxTimestampMs() >= timestampMs) {
                var found = search(segment, chunk, timestampMs, false);
                if (found.isPresent()) {
                    return found;
                }
            }
            startOffset = chunk.getEndOffset();
        }
        return Optional.empty();
    }

    /// Returns the first record with the largest timestamp, if that is at least `timestampMsMin`.
    public Optional<TimestampOffset> largest(long timestampMsMin) throws IOException {
        long largestMs = largestTimestamp(timestampMsMin, true);
        var found =
                largestMs < timestampMsMin
                        ? Optional.<TimestampOffset>empty()
                        : firstAtOrAfter(largestMs);
        if (found.isEmpty() && largestMs >= timestampMsMin) {
            // That was the file time of a segment whose records have no timestamps.
            largestMs = largestTimestamp(timestampMsMin, false);
            return largestMs < timestampMsMin ? found : firstAtOrAfter(largestMs);
        }
        return found;
    }

    /// @param trustsRanges whether a range that is within the bounds counts without a visit
    private long largestTimestamp(long timestampMsMin, boolean trustsRanges) throws IOException {
        var largestMs = new long[] {timestampMsMin - 1};
        reader.visit(
                log,
                range -> {
                    boolean isWithin =
                            range.getStartOffset() > log.getStartOffset()
                                    && range.getLast().getEndOffset() <= endOffset;
                    if (isWithin && trustsRanges) {
                        largestMs[0] = Math.max(largestMs[0], range.getMaxTimestampMs());
                    }
                    return range.getStartOffset() < endOffset
                            && range.getMaxTimestampMs() > largestMs[0];
                },
                segment -> {
                    largestMs[0] = largestIn(segment, largestMs[0]);
                    return false;
                });
        return largestMs[0];
    }

    private long largestIn(RemoteSegment segment, long largestSoFarMs) throws IOException {
        long largestMs = largestSoFarMs;
        long startOffset = segment.getStartOffset();
        for (var chunk : reader.index(log, segment).getChunksList()) {
            if (startOffset < endOffset
                    && chunk.getEndOffset() > log.getStartOffset()
                    && chunk.getMaxTimestampMs() > largestMs) {
                boolean isCut =
                        startOffset <= log.getStartOffset() || chunk.getEndOffset() > endOffset;
                largestMs =
                        isCut
                                ? search(segment, chunk, largestMs + 1, true)
                                        .map(TimestampOffset::timestampMs)
                                        .orElse(largestMs)
                                : chunk.getMaxTimestampMs();
            }
            startOffset = chunk.getEndOffset();
        }
        return largestMs;
    }

    private Optional<TimestampOffset> search(
            RemoteSegment segment, Chunk chunk, long timestampMs, boolean largest)
            throws IOException {
        var bytes = buffers.acquire(chunk.getSizeBytes());
        try {
            reader.readChunk(log, segment, chunk, bytes);
            return RecordSearch.find(bytes, timestampMs, log.getStartOffset(), endOffset, largest)
                    .map(found ->
                            new TimestampOffset(
                                    found.timestampMs(), found.offset(), found.leaderEpoch()));
        } finally {
            buffers.release(bytes);
        }
    }
}
