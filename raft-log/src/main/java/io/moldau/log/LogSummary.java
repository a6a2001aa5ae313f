package io.moldau.log;

import io.moldau.log.clean.CleanPlan;
import java.util.List;

/// A snapshot of a log's segments and compaction state, used to explain retention and compaction to
/// operators.
///
/// @param segments the segments from oldest to newest; the last one is active
/// @param segmentMs the age at which the active segment is rolled, with its jitter subtracted
/// @param lastAppendMs the time of the last append known to this process
/// @param cleaning the current compaction plan
/// @param cleanedUpTo the offset below which the log is compacted
/// @param cleanableEnd the offset below which records are stable and flushed, and so may be
///   compacted
public record LogSummary(
        List<Segment> segments,
        long segmentMs,
        long lastAppendMs,
        CleanPlan cleaning,
        long cleanedUpTo,
        long cleanableEnd) {
    /// One segment.
    ///
    /// @param endOffset the base offset of the next segment, or the log end offset
    /// @param startedMs the timestamp of its first batch, or its creation time
    /// @param largestTimestampMs the largest record timestamp, or the last modification time if the
    ///   records have none; -1 if the segment is empty
    /// @param rolledFromMs `startedMs`, unless that is in the future and the log is being uploaded
    /// @param retainedFromMs likewise for `largestTimestampMs`; the local retention counts from it
    public record Segment(
            long baseOffset,
            long endOffset,
            long sizeBytes,
            long startedMs,
            long largestTimestampMs,
            long rolledFromMs,
            long retainedFromMs) {
        public Segment(
                long baseOffset,
                long endOffset,
                long sizeBytes,
                long startedMs,
                long largestTimestampMs) {
            this(
                    baseOffset,
                    endOffset,
                    sizeBytes,
                    startedMs,
                    largestTimestampMs,
                    startedMs,
                    largestTimestampMs);
        }
    }

    public long sizeBytes() {
        return segments.stream().mapToLong(Segment::sizeBytes).sum();
    }
}
