package io.moldau.log.clean;

/// Decides when to roll the active segment although no append triggers a roll.
///
/// Only closed segments are deleted and compacted. Without this policy, a segment that receives few
/// or no records would keep them much longer than the topic's configuration allows.
///
/// @param segmentMs `segment.ms` minus the segment's jitter
/// @param retentionMs `retention.ms`; -1 for no limit
public record IdleRollPolicy(long segmentMs, long retentionMs) {
    /// Caps the idle time required before a roll. Without an idle time, a producer that copies
    /// records with old timestamps would cause a new segment at every check.
    private static final long IDLE_MS_MAX = 600_000;

    /// Returns the time at which the segment should be rolled.
    ///
    /// @param firstTimestampMs the timestamp of its first record, or its creation time if that has
    ///   none
    /// @param lastAppendMs the time of the last append known to this process
    public long dueMs(long firstTimestampMs, long lastAppendMs) {
        long idle = lastAppendMs + Math.min(segmentMs, IDLE_MS_MAX);
        return Math.min(
                Math.max(firstMsAfter(firstTimestampMs, segmentMs), idle),
                retentionMs < 0 ? Long.MAX_VALUE : firstMsAfter(firstTimestampMs, retentionMs));
    }

    private static long firstMsAfter(long fromMs, long byMs) {
        long at = fromMs + byMs + 1;
        return at < fromMs ? Long.MAX_VALUE : at;
    }
}
