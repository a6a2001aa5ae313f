package io.moldau.log.explain;

import io.moldau.log.LogFacts;

/// The next action for one segment.
///
/// @param active true for the active segment
/// @param next the next expected action
/// @param dueMs when the action is due: now or in the past if it happens at the next check, and
///     [Long#MAX_VALUE] if time alone does not trigger it
/// @param why a human-readable reason for the due time
public record SegmentReport(
        LogFacts.Segment segment, boolean active, Fate next, long dueMs, String why) {
    /// The next action for a segment. The admin endpoint prints the constants' names.
    public enum Fate {
        /// No action.
        KEPT,
        /// The segment is rolled, so that it can be deleted or compacted.
        CLOSED,
        DELETED,
        COMPACTED
    }
}
