package io.moldau.log.explain;

import io.moldau.log.LogSummary;

/// The next action for one segment.
///
/// @param active true for the active segment
/// @param next the next expected action
/// @param dueMs when the action is due: now or in the past if it happens at the next check, and
///   [Long#MAX_VALUE] if time alone does not trigger it
/// @param reason a human-readable reason for the due time
public record SegmentReport(
        LogSummary.Segment segment, boolean active, NextAction next, long dueMs, String reason) {
    /// The next action for a segment. The admin endpoint prints the constants' names.
    public enum NextAction {
        /// No action.
        KEPT,
        /// The segment is rolled, so that it can be deleted or compacted.
        CLOSED,
        /// The segment of a tiered topic is copied to the object store.
        UPLOADED,
        DELETED,
        COMPACTED
    }
}
