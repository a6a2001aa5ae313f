package io.moldau.log.clean;

import java.util.List;
import java.util.function.LongSupplier;

/// Describes which segments of a log can be compacted now, and whether compaction is due.
///
/// @param segments the number of cleanable segments, counted from the oldest
/// @param firstDirty the first offset that has not been compacted
/// @param cleanBytes the size of the segments that are already compacted
/// @param dirtyBytes the size of the cleanable segments that are not compacted yet
/// @param overdue true if a dirty record is older than `max.compaction.lag.ms`
/// @param due true if the log should be compacted now
public record CleanPlan(
        int segments,
        long firstDirty,
        long cleanBytes,
        long dirtyBytes,
        boolean overdue,
        boolean due) {
    /// The plan for a log that has nothing to compact.
    static final CleanPlan NOTHING = new CleanPlan(0, 0, 0, 0, false, false);

    /// A closed segment.
    ///
    /// @param endOffset the base offset of the next segment
    /// @param largestTimestampMs the largest record timestamp; evaluated only if a minimum lag is
    ///   set
    /// @param firstTimestampMs the timestamp of the first batch, or -1 if it has none; evaluated
    ///   only if a maximum lag is set
    public record Candidate(
            long baseOffset,
            long endOffset,
            long sizeBytes,
            LongSupplier largestTimestampMs,
            LongSupplier firstTimestampMs) {}

    /// The topic's compaction settings.
    ///
    /// @param minDirtyRatio `min.cleanable.dirty.ratio`
    /// @param minLagMs `min.compaction.lag.ms`
    /// @param maxLagMs `max.compaction.lag.ms`
    public record Rules(double minDirtyRatio, long minLagMs, long maxLagMs) {}

    /// @param closed all segments except the active one, oldest first
    /// @param cleanedUpTo the first offset that has not been compacted
    /// @param stableEnd the first uncleanable offset: later records may still be truncated or
    ///   belong to an open transaction
    /// @param dueEnd the offset up to which tombstones require a compaction; negative if none do
    public static CleanPlan of(
            List<Candidate> closed,
            long cleanedUpTo,
            long stableEnd,
            long dueEnd,
            Rules rules,
            long nowMs) {
        int count = 0;
        long cleanBytes = 0;
        long dirtyBytes = 0;
        long oldestDirtyMs = Long.MAX_VALUE;
        for (var segment : closed) {
            boolean dirty = segment.endOffset() > cleanedUpTo;
            if (segment.endOffset() > stableEnd
                    || (dirty && isWithinMinLag(segment, rules, nowMs))) {
                break;
            }
            count++;
            if (dirty) {
                dirtyBytes += segment.sizeBytes();
                oldestDirtyMs = Math.min(oldestDirtyMs, lagStartMs(segment, rules));
            } else {
                cleanBytes += segment.sizeBytes();
            }
        }
        boolean hasDueTombstones =
                dueEnd >= 0 && count > 0 && closed.get(count - 1).endOffset() >= dueEnd;
        if (dirtyBytes == 0 && !hasDueTombstones) {
            return NOTHING;
        }
        boolean overdue = oldestDirtyMs < nowMs - rules.maxLagMs();
        double ratio = (double) dirtyBytes / (cleanBytes + dirtyBytes);
        boolean due = hasDueTombstones || overdue || ratio > rules.minDirtyRatio();
        return new CleanPlan(
                count,
                Math.max(cleanedUpTo, closed.getFirst().baseOffset()),
                cleanBytes,
                dirtyBytes,
                overdue,
                due);
    }

    private static boolean isWithinMinLag(Candidate segment, Rules rules, long nowMs) {
        return rules.minLagMs() > 0
                && segment.largestTimestampMs().getAsLong() > nowMs - rules.minLagMs();
    }

    private static long lagStartMs(Candidate segment, Rules rules) {
        long first =
                rules.maxLagMs() == Long.MAX_VALUE ? -1 : segment.firstTimestampMs().getAsLong();
        return first < 0 ? Long.MAX_VALUE : first;
    }

    /// Returns the dirty fraction of the cleanable bytes. The log with the highest ratio is
    /// compacted first.
    public double dirtyRatio() {
        long bytes = cleanBytes + dirtyBytes;
        return bytes == 0 ? 0 : (double) dirtyBytes / bytes;
    }
}
