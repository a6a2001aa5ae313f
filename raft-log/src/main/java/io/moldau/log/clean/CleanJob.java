package io.moldau.log.clean;

import io.moldau.env.Disk;
import io.moldau.log.segment.FilePool;
import java.nio.file.Path;
import java.util.List;

/// A snapshot of the log state that the cleaner needs. The segments are closed, so the cleaner can
/// read them on its own thread.
///
/// @param sources the cleanable segments, oldest first
/// @param laterSegments the following segments, which contain the markers for the transactions in
///   `sources`
/// @param firstDirty the first offset that has not been compacted
/// @param generation changes when the log is truncated
/// @param checkpointRecoveryPoint checkpoints the recovery point. It must run before records are
///   removed, because recovery treats an offset gap after the recovery point as data loss.
/// @param awaitSwaps waits until the segment replacements are durable
/// @param nowMs the wall clock time at which the compaction started
public record CleanJob(
        String name,
        Disk disk,
        FilePool files,
        Path directory,
        List<CleanSource> sources,
        List<CleanSource> laterSegments,
        long firstDirty,
        ProducerLastBatches lastBatches,
        Limits limits,
        Expiration expiration,
        int generation,
        Runnable checkpointRecoveryPoint,
        Runnable awaitSwaps,
        long nowMs) {
    /// The topic configurations that the cleaner uses.
    public record Limits(int segmentBytes, int indexIntervalBytes, long deleteRetentionMs) {}

    /// Returns an upper bound for the number of keys in the dirty section.
    long keysMax() {
        return sources.getLast().endOffset() - firstDirty;
    }
}
