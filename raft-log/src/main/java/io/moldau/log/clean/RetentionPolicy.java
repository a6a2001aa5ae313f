package io.moldau.log.clean;

import java.util.List;

/// The time and size limits for a log's retention.
///
/// @param retentionMs a segment is deleted when its newest record is older than this; -1 for no
///   limit
/// @param retentionBytes size-based retention does not shrink the log below this; -1 for no limit
public record RetentionPolicy(long retentionMs, long retentionBytes) {
    /// Retains everything.
    public static final RetentionPolicy NONE = new RetentionPolicy(-1, -1);

    /// The size and age of a segment.
    ///
    /// @param largestTimestampMs the largest record timestamp, or the file's modification time if
    ///   the records have none
    public record Candidate(long sizeBytes, long largestTimestampMs) {}

    /// Returns the number of segments to delete, counted from the oldest. Stops at the first
    /// retained segment, so that the log has no gap.
    ///
    /// @param segments oldest first
    public int countExpired(List<Candidate> segments, long nowMs) {
        return Math.max(expiredByTime(segments, nowMs), expiredBySize(segments));
    }

    private int expiredByTime(List<Candidate> segments, long nowMs) {
        int count = 0;
        for (var segment : segments) {
            if (nowMs < expiryMs(segment.largestTimestampMs())) {
                break;
            }
            count++;
        }
        return count;
    }

    /// Returns the time at which a segment expires, or [Long#MAX_VALUE] if it never does. A
    /// timestamp in the future is not capped and extends the retention accordingly.
    ///
    /// @param largestTimestampMs as in [Candidate]
    public long expiryMs(long largestTimestampMs) {
        long due = largestTimestampMs + retentionMs + 1;
        return retentionMs < 0 || due < largestTimestampMs ? Long.MAX_VALUE : due;
    }

    /// A segment is deleted only if at least `retentionBytes` remain.
    private int expiredBySize(List<Candidate> segments) {
        if (retentionBytes < 0) {
            return 0;
        }
        long surplus = segments.stream().mapToLong(Candidate::sizeBytes).sum() - retentionBytes;
        int count = 0;
        for (var segment : segments) {
            surplus -= segment.sizeBytes();
            if (surplus < 0) {
                break;
            }
            count++;
        }
        return count;
    }
}
