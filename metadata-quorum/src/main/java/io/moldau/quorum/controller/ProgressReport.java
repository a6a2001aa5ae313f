package io.moldau.quorum.controller;

import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a node reports about its own progress in each heartbeat.
///
/// @param sentAtMs the node's monotonic clock, or [#UNKNOWN_TIME]. It lets the controller tell the
///   node's pauses from its own
/// @param metadataStalledMs for how long the node's metadata log has made no progress
/// @param directories the data directories; those that are neither waiting nor low may be omitted.
///   One that syncs slowly must be in a report every few seconds
/// @param syncTimes those of the log directories that have synced recently
public record ProgressReport(
        long sentAtMs,
        long metadataStalledMs,
        List<Directory> directories,
        List<SyncTime> syncTimes) {
    public static final long UNKNOWN_TIME = Long.MIN_VALUE;

    /// The report of a node whose version sends none.
    public static final ProgressReport NONE =
            new ProgressReport(UNKNOWN_TIME, 0, List.of(), List.of());

    /// @param stalledMs for how long work on the directory has made no progress
    /// @param isLow true if the directory has too little space to accept producers
    /// @param partitions the partitions in it, or `null` if it is the node's only data directory
    public record Directory(
            String path, long stalledMs, boolean isLow, @Nullable Set<PartitionId> partitions) {}

    /// @param medianMicros the median duration of the directory's recent syncs
    /// @param isAwaited true if acknowledgements waited for those syncs, and false if they were
    ///   probes
    /// @param holdsMetadata true if the quorum's log is in the directory too
    public record SyncTime(
            String path, long medianMicros, boolean isAwaited, boolean holdsMetadata) {}
}
