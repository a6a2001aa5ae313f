package io.moldau.log;

import static io.moldau.env.Invariant.check;

import io.moldau.log.clean.CleanJob;
import io.moldau.log.clean.CleanPlan;
import io.moldau.log.clean.CleanSource;
import io.moldau.log.clean.Expiration;
import io.moldau.log.clean.ProducerLastBatches;
import io.moldau.log.clean.TombstoneScan;
import io.moldau.log.layout.ExpiredOffsetFile;
import io.moldau.log.segment.Segment;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The log's part of compaction: selects the segments to compact and swaps in the cleaned segments.
/// A [io.moldau.log.clean.LogCleaner] reads and writes the segments on another thread.
///
/// Confined to the partition's shard thread, unless a method states otherwise.
public final class LogCleaning {
    private static final long UNKNOWN = -1;

    private final LogContext context;
    private final LoadedLog loaded;
    private final LogSegments segments;
    private final LogBounds bounds;
    private final FlushState flushes;
    private final RecentPositions positions;
    final LogChecksums checksums;
    private volatile long cleanedUpTo;
    private long expiredUpTo;
    private LogConfig config;
    private @Nullable TombstoneSchedule tombstones; // Null if the log was never compacted.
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
        this.checksums = new LogChecksums(context, loaded, bounds, flushes);
        this.expiredUpTo =
                ExpiredOffsetFile.read(context.disk(), loaded.directory()).orElse(UNKNOWN);
    }

    void reconfigure(LogConfig newConfig) {
        config = newConfig;
        if (tombstones == null && config.compacts()) {
            tombstones = new TombstoneSchedule(context.disk(), loaded, bounds, flushes);
        }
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

    /// Returns the offset below which this log may lack tombstones and transaction markers, because
    /// compaction has removed them here or in the log from which this one was copied. All records
    /// below it were committed.
    public long expiredUpTo() {
        return expiredUpTo == UNKNOWN ? cleanedUpTo : expiredUpTo;
    }

    /// Durably sets [#expiredUpTo()].
    ///
    /// @throws java.io.UncheckedIOException on a disk error
    public void storeExpiredUpTo(long offset) {
        setExpiredUpTo(offset);
        segments.deferredOps().runPending();
    }

    /// The offset becomes durable before any segment swap that follows.
    private void setExpiredUpTo(long offset) {
        expiredUpTo = offset;
        segments.deferredOps()
                .add(() -> ExpiredOffsetFile.write(context.disk(), loaded.directory(), offset));
    }

    /// Restores the compaction progress from the cleaner checkpoint.
    public void resumeAt(long offset) {
        cleanedUpTo = Math.clamp(offset, 0, bounds.endOffset());
    }

    /// Records that the leader sent compacted batches, so gaps are valid from now on, regardless of
    /// the topic configuration. Uses offset 1 as the marker, because compacting only the first
    /// record changes nothing.
    void onGap() {
        cleanedUpTo = Math.max(cleanedUpTo, 1);
        checksums.onGap();
    }

    /// Stores the marker of [#onGap()] before the first gap of a log that is not compacted itself.
    /// Recovery would otherwise truncate the records after the gap, although they are synced.
    void beforeGap() {
        if (mayHaveGaps()) {
            return;
        }
        cleanedUpTo = 1;
        try {
            context.checkpoint().run();
        } catch (UncheckedIOException e) {
            cleanedUpTo = 0;
            throw e;
        }
    }

    /// Called after a flush, a roll or a truncation.
    void updateChecksums() {
        if (mayHaveGaps()) {
            checksums.update();
        }
    }

    /// Lowers the compaction progress for the checkpoint that precedes a truncation to `offset`.
    /// Otherwise the records that are appended next would count as compacted after a crash. The
    /// marker of [#onGap()] remains, because the log keeps its gaps until it is truncated.
    void beforeTruncation(long offset) {
        cleanedUpTo = Math.min(cleanedUpTo, Math.max(offset, 1));
    }

    /// Invalidates running jobs and lowers the compaction progress after a truncation to `offset`.
    void onTruncated(long offset) {
        generation++;
        cleanedUpTo = Math.min(cleanedUpTo, offset);
        if (tombstones != null) {
            tombstones.onTruncated(offset);
        }
    }

    private boolean isCompactable() {
        return config.compacts() && !logClosed && !segments.isEmpty();
    }

    private long dueEnd(long nowMs, long replicatedEnd) {
        return tombstones == null || !isCompactable()
                ? TombstoneSchedule.NOT_DUE
                : tombstones.dueCompactionEnd(config, nowMs, cleanedUpTo, replicatedEnd);
    }

    /// Returns true if tombstones require a compaction that includes the active segment.
    boolean needsRoll(long nowMs) {
        long end = dueEnd(nowMs, 0);
        return end > 0 && end > segments.last().baseOffset() && segments.last().sizeBytes() > 0;
    }

    private long dueScanStart(long nowMs, long stableEnd) {
        return tombstones == null || !isCompactable()
                ? TombstoneSchedule.NOT_DUE
                : tombstones.dueScanStart(config, nowMs, stableEnd);
    }

    public boolean isScanDue(long nowMs, long stableEnd) {
        return dueScanStart(nowMs, stableEnd) != TombstoneSchedule.NOT_DUE;
    }

    /// Returns the search for new tombstones, or null if none is due. It must not run at the same
    /// time as a job.
    public @Nullable TombstoneScan beginScan(long nowMs, long stableEnd) {
        long start = dueScanStart(nowMs, stableEnd);
        if (start == TombstoneSchedule.NOT_DUE) {
            return null;
        }
        int first = segments.count() - 1;
        while (first > 0 && segments.get(first).baseOffset() > start) {
            first--;
        }
        int position = segments.get(first).positionOf(start);
        return new TombstoneScan(
                sources(first, segments.count()), position, stableEnd, generation, nowMs);
    }

    /// @param tombstoneMs the result of the scan
    public void finish(TombstoneScan scan, OptionalLong tombstoneMs) {
        if (tombstones != null && isCurrent(scan)) {
            tombstones.onScanned(scan, tombstoneMs);
        }
    }

    /// Returns false if the log was truncated or has lost a segment of the scan since it began.
    public boolean isCurrent(TombstoneScan scan) {
        return scan.generation() == generation
                && segments.all().contains(scan.sources().getFirst().segment());
    }

    /// Like [#plan(long, long, long)], if no other replica is known to have any tombstone.
    public CleanPlan plan(long nowMs, long stableEnd) {
        return plan(nowMs, stableEnd, 0);
    }

    /// Returns the segments that can be compacted now.
    ///
    /// @param stableEnd the last stable offset
    /// @param replicatedEnd see [#begin]
    public CleanPlan plan(long nowMs, long stableEnd, long replicatedEnd) {
        var closed = new ArrayList<CleanPlan.Candidate>();
        long dueEnd = dueEnd(nowMs, replicatedEnd);
        if (isCompactable() && (hasDirtySegments() || dueEnd != TombstoneSchedule.NOT_DUE)) {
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
        return CleanPlan.of(closed, cleanedUpTo, end, dueEnd, rules, nowMs);
    }

    private boolean hasDirtySegments() {
        return segments.count() > 1 && segments.last().baseOffset() > cleanedUpTo;
    }

    /// Returns the job for a cleaner, or null if there is nothing to compact.
    ///
    /// Tombstones and markers expire only in the part that is already compacted. A replica that
    /// starts to copy the log during the job therefore receives no record that needs one of them.
    ///
    /// @param replicatedEnd the offset from which another replica may still need the tombstones and
    ///   markers of this log
    public @Nullable CleanJob begin(long nowMs, long stableEnd, long replicatedEnd) {
        var plan = plan(nowMs, stableEnd, replicatedEnd);
        if (plan.segments() == 0) {
            return null;
        }
        long end = segments.get(plan.segments()).baseOffset();
        check(
                plan.firstDirty() <= end && end <= Math.min(stableEnd, flushes.recoveryPoint()),
                "cannot compact offsets %s to %s with last stable offset %s and recovery point %s",
                plan.firstDirty(),
                end,
                stableEnd,
                flushes.recoveryPoint());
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
                new Expiration(Math.min(replicatedEnd, plan.firstDirty())),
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
                            segment.sizeBytes(),
                            segments.headerCheck(i, bounds.endOffset())));
        }
        return sources;
    }

    /// Returns false if the log was truncated after the job began, so that its reads may fail.
    public boolean isCurrent(CleanJob job) {
        return job.generation() == generation;
    }

    /// Replaces the source segments with the cleaned segment. Reads in progress continue on the old
    /// files. Returns false and changes nothing if the log was modified while the cleaner ran.
    public boolean replace(CleanJob job, List<CleanSource> group, Segment cleaned) {
        int first = segments.all().indexOf(group.getFirst().segment());
        boolean unchanged =
                !logClosed
                        && isCurrent(job)
                        && first >= 0
                        && first + group.size() < segments.count();
        for (int i = 0; unchanged && i < group.size(); i++) {
            unchanged = segments.get(first + i).equals(group.get(i).segment());
        }
        if (!unchanged) {
            return false;
        }
        long end = group.getLast().endOffset();
        check(
                end == segments.get(first + group.size()).baseOffset()
                        && end <= flushes.recoveryPoint(),
                "cannot replace segments that end at offset %s with recovery point %s",
                end,
                flushes.recoveryPoint());
        // A follower that resumes a copy relies on this.
        check(
                job.expiration().expiredUpTo() <= job.firstDirty(),
                "expired records up to offset %s, but the log was compacted only up to %s",
                job.expiration().expiredUpTo(),
                job.firstDirty());
        if (job.expiration().expiredUpTo() > expiredUpTo()) {
            setExpiredUpTo(job.expiration().expiredUpTo());
        }
        flushes.journaling.beforeReplacement(segments.all().subList(first, first + group.size()));
        SegmentSwap.replace(
                context,
                loaded.directory(),
                segments,
                first,
                group.size(),
                cleaned,
                config.fileDeleteDelayMs());
        positions.clear();
        bounds.resize(segments.sizeBytes());
        checksums.cover(first);
        return true;
    }

    /// Completes a job. The next one starts at `offset`.
    public void finish(CleanJob job, long offset) {
        if (isCurrent(job)) {
            check(
                    offset <= flushes.recoveryPoint(),
                    "compacted up to offset %s, beyond the recovery point %s",
                    offset,
                    flushes.recoveryPoint());
            cleanedUpTo = offset;
            if (tombstones != null) {
                tombstones.onCompacted(config, job.nowMs(), offset, job.expiration());
            }
        }
    }

    /// Returns true if this log, or one that it has copied, may have lost records to compaction.
    public boolean hasRemovedRecords() {
        return cleanedUpTo() > 0 || expiredUpTo() > 0;
    }
}
