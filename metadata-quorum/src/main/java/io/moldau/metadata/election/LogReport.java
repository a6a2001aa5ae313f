package io.moldau.metadata.election;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A replica's answer in a [LogComparison].
///
/// @param former null unless the replica has restarted with a possible loss, still has its log, and
///   has not been in the ISR since
/// @param timestampMs the wall-clock time of the replica's node
@NullMarked
public record LogReport(
        int nodeId, LogRange log, @Nullable FormerLeadership former, long timestampMs) {}
