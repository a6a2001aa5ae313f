package io.moldau.log;

import static io.moldau.env.Invariant.check;

import io.moldau.log.clean.CleanJob;
import io.moldau.log.clean.CleanPlan;
import io.moldau.log.clean.CleanSource;
import io.moldau.log.clean.ProducerLastBatches;
import io.moldau.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log's part of compaction: selects the segments to compact and swaps in the cleaned segments.
/// A [io.moldau.log.clean.LogCleaner] reads and writes the segments on another thread.
///
/// Confined to the partition's shard thread, unless a method states otherwise.
public final class LogCleaning {
    private final LogContext context;
    private final LoadedLog loaded;
    private final LogSegments segments;
    private final LogBounds bounds;
    private final FlushState flushes;
    private final RecentPositions positions;
    private volatile long cleanedUpTo;
    private LogConfig config;
    private int generation;
    private boolean logClosed;

    LogCleaning(
            LogContext context,
            LoadedLog loaded,
            LogBounds bounds,
            FlushState flushes,
            RecentPositions positions) {
        this.context = context;
        this.loaded = loaded;
        this.segments = loaded.segments();
        this.bounds = bounds;
        this.flushes = flushes;
        this.positions = positions;
    }

    void reconfigure(LogConfig newConfig) {
        config = newConfig;
    }

    /// Stops compaction because the log is closed.
    void close() {
        logClosed = true;
    }

    /// Returns true if compaction may have left gaps in the offsets.
    boolean mayHaveGaps() {
        return config.compacts() || cleanedUpTo > 0;
    }

    /// Returns the offset below which the log is compacted. Thread-safe.
    public long cleanedUpTo() {
        return cleanedUpTo;
    }

    /// Restores the compaction progress from the cleaner checkpoint.
    void resumeAt(long offset) {
        cleanedUpTo = Math.clamp(offset, 0, bounds.endOffset());
    }

    /// Records that the leader sent compacted batches, so gaps are valid from now on, regardless of
    /// the topic configuration. Uses offset 1 as the marker, because compacting only the first
    /// record changes nothing.
    void onGap() {
        cleanedUpTo = Math.max(cleanedUpTo, 1);
    }

    /// Invalidates running jobs and lowers the compaction progress after a truncation to `offset`.
    void onTruncated(long offset) {
        generation++;
        cleanedUpTo = Math.min(cleanedUpTo, offset);
    }

    /// Returns the segments that can be compacted now.
    ///
    /// @param stableEnd the last stable offset
    public CleanPlan plan(long nowMs, long stableEnd) {
        var closed = new ArrayList<CleanPlan.Candidate>();
        if (config.compacts() && !logClosed && hasDirtySegments()) {
            for (int i = 0; i < segments.count() - 1; i++) {
                var segment = segments.get(i);
                closed.add(
                        new CleanPlan.Candidate(
                                segment.baseOffset(),
                                segments.get(i + 1).baseOffset(),
                                segment.sizeBytes(),
                                segment::largestTimestampMs,
                                segment::firstTimestampMs));
            }
        }
        // A record that a machine crash could lose must not cause the removal of older records.
        long end = Math.min(stableEnd, flushes.recoveryPoint());
        var rules =
                new CleanPlan.Rules(
                        config.minCleanableDirtyRatio(),
                        config.minCompactionLagMs(),
                        config.maxCompactionLagMs());
        return CleanPlan.of(closed, cleanedUpTo, end, rules, nowMs);
    }

    private boolean hasDirtySegments() {
        return segments.count() > 1 && segments.last().baseOffset() > cleanedUpTo;
    }

    /// Returns the job for a cleaner, or null if there is nothing to compact.
    public @Nullable CleanJob begin(long nowMs, long stableEnd) {
        var plan = plan(nowMs, stableEnd);
        if (plan.segments() == 0) {
            return null;
        }
        var last = new ProducerLastBatches();
        loaded.producers()
                .load(segments, bounds.endOffset(), nowMs)
                .entries()
                .forEach(entry ->
                        last.add(
                                entry.producerId,
                                entry.epoch,
                                entry.count() == 0 ? -1 : entry.lastOffset(0)));
        return new CleanJob(
                loaded.partition().toString(),
                context.disk(),
                context.files(),
                loaded.directory(),
                sources(0, plan.segments()),
                sources(plan.segments(), segments.count()),
                plan.firstDirty(),
                last,
                new CleanJob.Limits(
                        config.segmentBytes(),
                        config.indexIntervalBytes(),
                        config.deleteRetentionMs()),
                generation,
                context.checkpoint(),
                segments.deferredOps()::runPending,
                nowMs);
    }

    private List<CleanSource> sources(int from, int to) {
        var sources = new ArrayList<CleanSource>(to - from);
        for (int i = from; i < to; i++) {
            var segment = segments.get(i);
            sources.add(
                    new CleanSource(
                            segment,
                            segments.endOffset(i, bounds.endOffset()),
                            segment.sizeBytes()));
        }
        return sources;
    }

    /// Replaces the source segments with the cleaned segment. Reads in progress continue on the old
    /// files. Returns false and changes nothing if the log was modified while the cleaner ran.
    public boolean replace(CleanJob job, List<CleanSource> group, Segment cleaned) {
        int first = segments.all().indexOf(group.getFirst().segment());
        boolean unchanged =
                !logClosed
                        && job.generation() == generation
                        && first >= 0
                        && first + group.size() < segments.count();
        for (int i = 0; unchanged && i < group.size(); i++) {
            unchanged = segments.get(first + i).equals(group.get(i).segment());
        }
        if (!unchanged) {
            return false;
        }
        long dueMs = context.clock().wallMs() + config.fileDeleteDelayMs();
        SegmentSwap.replace(
                context, loaded.directory(), segments, first, group.size(), cleaned, dueMs);
        positions.clear();
        bounds.resize(segments.sizeBytes());
        return true;
    }

    /// Completes a job. The next one starts at `offset`.
    public void finish(CleanJob job, long offset) {
        if (job.generation() == generation) {
            check(
                    offset <= flushes.recoveryPoint(),
                    "compacted up to offset %s, beyond the recovery point %s",
                    offset,
                    flushes.recoveryPoint());
            cleanedUpTo = offset;
        }
    }
}
