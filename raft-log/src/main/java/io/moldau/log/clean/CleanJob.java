package io.moldau.log.clean;

import io.moldau.env.Disk;
import io.moldau.log.segment.FilePool;
import java.nio.file.Path;
import java.util.List;

/// A snapshot of the log state that the cleaner needs. The segments are closed, so the cleaner can
/// read them on its own thread.
///
/// @param sources the cleanable segments, oldest first
/// @param behind the following segments, which contain the markers for the transactions in
///     `sources`
/// @param firstDirty the first offset that has not been compacted
/// @param generation changes when the log is truncated
/// @param secure checkpoints the recovery point. It must run before records are removed, because
///     recovery treats an offset gap after the recovery point as data loss.
/// @param settle waits until the segment replacements are durable
/// @param nowMs the wall clock time at which the compaction started
public record CleanJob(
        String name,
        Disk disk,
        FilePool files,
        Path folder,
        List<CleanSource> sources,
        List<CleanSource> behind,
        long firstDirty,
        LastBatches lastBatches,
        Limits limits,
        int generation,
        Runnable secure,
        Runnable settle,
        long nowMs) {
    /// The topic configurations that the cleaner uses.
    public record Limits(int segmentBytes, int indexIntervalBytes, long deleteRetentionMs) {}

    /// Returns an upper bound for the number of keys in the dirty section.
    long keysMax() {
        return sources.getLast().endOffset() - firstDirty;
    }
}
