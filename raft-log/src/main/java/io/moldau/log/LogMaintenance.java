package io.moldau.log;

import io.moldau.env.Invariant;
import io.moldau.log.clean.IdleRollPolicy;
import io.moldau.log.clean.RetentionPolicy;
import io.moldau.log.segment.Segment;
import java.util.ArrayList;

/// Periodic maintenance of one log: producer expiration, time-based segment rolls and retention.
/// Confined to the partition's shard thread.
final class LogMaintenance {
    private final LogBounds bounds;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final LogAppender appender;
    private final LogCleaning cleaning;
    final TimeIndexChecks timeIndexChecks;

    private LogConfig config;
    private boolean epochPruningPending;
    private boolean isCheckPending; // An expired segment waits for the check of its time index.
    private long lastDeletableEnd;
    private long expiredEnd;
    private long dueMs; // The next time that work is due; 0 if it must be recomputed.

    LogMaintenance(
            LogContext context,
            LogBounds bounds,
            LoadedLog loaded,
            LogAppender appender,
            LogCleaning cleaning) {
        this.bounds = bounds;
        this.segments = loaded.segments();
        this.epochs = loaded.epochs();
        this.producers = loaded.producers();
        this.appender = appender;
        this.cleaning = cleaning;
        this.timeIndexChecks = new TimeIndexChecks(segments, context.scanExecutor());
    }

    void reconfigure(LogConfig newConfig) {
        config = newConfig;
        onChange();
    }

    /// Makes the next run recompute when work is due.
    void onChange() {
        dueMs = 0;
    }

    /// See [PartitionLog#maintain].
    boolean run(long nowMs, long highWatermark, boolean mayRoll) {
        segments.deferredOps().schedule();
        if (epochPruningPending) {
            pruneOldEpochs();
        }
        var states = producers.loaded();
        if (states != null) {
            states.dropStableTransactions(highWatermark); // On a follower, no read does this.
        }
        if (mayRoll && cleaning.needsRoll(nowMs)) {
            appender.roll(nowMs);
        }
        // In a tiered log, segments beyond the size limit wait for their upload.
        boolean wasUploaded = config.tiered().enabled() && highWatermark != lastDeletableEnd;
        lastDeletableEnd = highWatermark;
        if (nowMs < dueMs && !wasUploaded) {
            return false;
        }
        long nextMs =
                states == null
                        ? Long.MAX_VALUE
                        : states.expire(nowMs, config.producerIdExpirationMs());
        boolean dropped = false;
        if (!segments.isEmpty()) {
            int expired =
                    Math.max(
                            countExpired(nowMs, highWatermark),
                            hasOnlyDeletedRecords() ? segments.count() : countBelowLogStart());
            // Keep one segment: its base offset records the log end offset.
            if (expired == segments.count() || (mayRoll && rollDueMs(nowMs) <= nowMs)) {
                appender.roll(nowMs);
            }
            if (expired > 0) {
                long start = segments.get(expired).baseOffset();
                Invariant.check(
                        start <= Math.max(highWatermark, bounds.startOffset()),
                        "retention would delete up to offset %s, beyond the high watermark %s",
                        start,
                        highWatermark);
                drop(expired, nowMs);
                bounds.startAt(Math.max(bounds.startOffset(), segments.first().baseOffset()));
                dropped = true;
            }
            // New index entries would hide the lost ones after the next start.
            timeIndexChecks.start(segments.count() - 1, segments.count());
            nextMs =
                    isCheckPending
                            ? 0
                            : Math.min(nextMs, Math.min(rollDueMs(nowMs), expiryMs(nowMs)));
        }
        dueMs = nextMs;
        return dropped;
    }

    /// Returns true if the active segment, too, holds disk space for records that cannot be read.
    boolean hasOnlyDeletedRecords() {
        return !segments.isEmpty()
                && segments.last().sizeBytes() > 0
                && bounds.startOffset() >= bounds.endOffset();
    }

    private RetentionPolicy retention() {
        return config.localRetention();
    }

    /// A timestamp in the future extends the retention of the records, but not their time on the
    /// disks of a log that is being uploaded.
    private long retainedFromMs(Segment segment, long nowMs) {
        return config.tiered().uploads()
                ? segment.localTimestampMs(nowMs)
                : segment.largestTimestampMs();
    }

    private long rolledFromMs(Segment segment, long nowMs) {
        return config.tiered().uploads() ? segment.localStartedMs(nowMs) : segment.startedMs();
    }

    private long rollDueMs(long nowMs) {
        var active = segments.last();
        if (active.sizeBytes() == 0) {
            return Long.MAX_VALUE;
        }
        return new IdleRollPolicy(appender.segmentMs(active), retention().retentionMs())
                .dueMs(rolledFromMs(active, nowMs), appender.lastAppendMs());
    }

    /// Returns when the oldest segment expires. The time is in the past if the high watermark
    /// blocks its deletion.
    private long expiryMs(long nowMs) {
        var oldest = segments.first();
        return oldest.sizeBytes() == 0
                ? Long.MAX_VALUE
                : retention().expiryMs(retainedFromMs(oldest, nowMs));
    }

    private int countExpired(long nowMs, long highWatermark) {
        long end = bounds.endOffset();
        var expiry =
                timeIndexChecks.findExpired(
                        0, () -> countExpiredByPolicy(nowMs), end, highWatermark);
        expiredEnd = expiry.expired() == 0 ? 0 : segments.endOffset(expiry.expired() - 1, end);
        isCheckPending = expiry.deletable() < expiry.committed();
        return expiry.deletable();
    }

    private int countExpiredByPolicy(long nowMs) {
        var candidates =
                segments.all().stream()
                        .map(segment ->
                                new RetentionPolicy.Candidate(
                                        segment.sizeBytes(), retainedFromMs(segment, nowMs)))
                        .toList();
        int expired = retention().countExpired(candidates, nowMs);
        return expired == segments.count() && segments.last().sizeBytes() == 0
                ? expired - 1
                : expired;
    }

    /// Returns the end of the segments that had expired in the last run, whether or not they could
    /// be deleted; 0 if none had.
    long expiredEnd() {
        return expiredEnd;
    }

    /// See [PartitionLog#summary].
    LogSummary summary(long nowMs, long stableEnd, long recoveryPoint) {
        var summaries = new ArrayList<LogSummary.Segment>(segments.count());
        for (int i = 0; i < segments.count(); i++) {
            var segment = segments.get(i);
            summaries.add(
                    new LogSummary.Segment(
                            segment.baseOffset(),
                            segments.endOffset(i, bounds.endOffset()),
                            segment.sizeBytes(),
                            segment.startedMs(),
                            segment.largestTimestampMs(),
                            rolledFromMs(segment, nowMs),
                            retainedFromMs(segment, nowMs)));
        }
        long segmentMs =
                segments.isEmpty() ? config.segmentMsMax() : appender.segmentMs(segments.last());
        return new LogSummary(
                summaries,
                segmentMs,
                appender.lastAppendMs(),
                cleaning.plan(nowMs, stableEnd),
                cleaning.cleanedUpTo(),
                Math.min(stableEnd, recoveryPoint));
    }

    /// Returns the number of segments that lie entirely below the log start offset. A crash may
    /// have restored such segments.
    int countBelowLogStart() {
        int count = 0;
        while (count + 1 < segments.count()
                && segments.get(count + 1).baseOffset() <= bounds.startOffset()) {
            count++;
        }
        return count;
    }

    /// Deletes the `count` oldest segments.
    void drop(int count, long nowMs) {
        if (count > 0) {
            if (count < segments.count()) {
                producers.ensureDurableSnapshot(segments, segments.get(count).baseOffset(), nowMs);
            }
            segments.dropFirst(count, config.fileDeleteDelayMs());
            producers.dropBelow(segments.first().baseOffset());
            pruneOldEpochs();
            bounds.resize(segments.sizeBytes());
        }
    }

    /// Removes the epochs of deleted segments. Waits until their files are renamed, and stops at
    /// the first segment instead of the log start offset, because a crash may undo either change
    /// and expose the records again.
    private void pruneOldEpochs() {
        epochPruningPending = !segments.deferredOps().isEmpty();
        if (!epochPruningPending && !segments.isEmpty()) {
            epochs.rebuildIfCorrupt(segments).truncateFromStart(segments.first().baseOffset());
        }
    }
}
