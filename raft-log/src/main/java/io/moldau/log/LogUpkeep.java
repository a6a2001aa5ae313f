package io.moldau.log;

import io.moldau.log.clean.IdleRoll;
import io.moldau.log.clean.Retention;
import java.util.ArrayList;

/// Periodic maintenance of one log: producer expiration, time-based segment rolls and retention.
/// Confined to the partition's shard thread.
final class LogUpkeep {
    private final LogBounds bounds;
    private final LogSegments segments;
    private final EpochCache epochs;
    private final ProducerStore producers;
    private final LogAppender appender;

    private LogConfig config;
    private boolean knowsOldEpochs;
    private long dueMs; // The next time that work is due; 0 if it must be recomputed.

    LogUpkeep(LogBounds bounds, OpenedLog opened, LogAppender appender) {
        this.bounds = bounds;
        this.segments = opened.segments();
        this.epochs = opened.epochs();
        this.producers = opened.producers();
        this.appender = appender;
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
    boolean run(long nowMs, long highWatermark) {
        segments.backlog().proceed();
        if (knowsOldEpochs) {
            forgetOldEpochs();
        }
        if (nowMs < dueMs) {
            return false;
        }
        var known = producers.loaded();
        long nextMs =
                known == null
                        ? Long.MAX_VALUE
                        : known.expire(nowMs, config.producerIdExpirationMs());
        boolean dropped = false;
        if (!segments.isEmpty()) {
            int expired = Math.max(expired(nowMs, highWatermark), countUnneeded());
            // Keep one segment: its base offset records the log end offset.
            if (expired == segments.count() || rollDueMs() <= nowMs) {
                appender.roll(nowMs);
            }
            if (expired > 0) {
                drop(expired, nowMs);
                bounds.startAt(Math.max(bounds.startOffset(), segments.first().baseOffset()));
                dropped = true;
            }
            nextMs = Math.min(nextMs, Math.min(rollDueMs(), expiryMs()));
        }
        dueMs = nextMs;
        return dropped;
    }

    private Retention retention() {
        return config.deletes()
                ? new Retention(config.retentionMs(), config.retentionBytes())
                : Retention.NONE;
    }

    private long rollDueMs() {
        var active = segments.last();
        if (active.sizeBytes() == 0) {
            return Long.MAX_VALUE;
        }
        return new IdleRoll(appender.segmentMs(active), retention().retentionMs())
                .dueMs(active.startedMs(), appender.lastAppendMs());
    }

    /// Returns when the oldest segment expires. The time is in the past if the high watermark
    /// blocks its deletion.
    private long expiryMs() {
        var oldest = segments.first();
        return oldest.sizeBytes() == 0
                ? Long.MAX_VALUE
                : retention().expiryMs(oldest.largestTimestampMs());
    }

    private int expired(long nowMs, long highWatermark) {
        var candidates =
                segments.all().stream()
                        .map(segment ->
                                new Retention.Candidate(
                                        segment.sizeBytes(), segment.largestTimestampMs()))
                        .toList();
        int expired = retention().expired(candidates, nowMs);
        if (expired == segments.count() && segments.last().sizeBytes() == 0) {
            expired--;
        }
        while (expired > 0 && segments.endOffset(expired - 1, bounds.endOffset()) > highWatermark) {
            expired--;
        }
        return expired;
    }

    /// See [PartitionLog#facts].
    LogFacts facts(long nowMs, long stableEnd, LogCleaning cleaning, long recoveryPoint) {
        var facts = new ArrayList<LogFacts.Segment>(segments.count());
        for (int i = 0; i < segments.count(); i++) {
            var segment = segments.get(i);
            facts.add(
                    new LogFacts.Segment(
                            segment.baseOffset(),
                            segments.endOffset(i, bounds.endOffset()),
                            segment.sizeBytes(),
                            segment.startedMs(),
                            segment.largestTimestampMs()));
        }
        long segmentMs =
                segments.isEmpty() ? config.segmentMsMax() : appender.segmentMs(segments.last());
        return new LogFacts(
                facts,
                segmentMs,
                appender.lastAppendMs(),
                cleaning.plan(nowMs, stableEnd),
                cleaning.cleanedUpTo(),
                Math.min(stableEnd, recoveryPoint));
    }

    /// Returns the number of segments that lie entirely below the log start offset. A crash may
    /// have restored such segments.
    int countUnneeded() {
        int unneeded = 0;
        while (unneeded + 1 < segments.count()
                && segments.get(unneeded + 1).baseOffset() <= bounds.startOffset()) {
            unneeded++;
        }
        return unneeded;
    }

    /// Deletes the `count` oldest segments.
    void drop(int count, long nowMs) {
        if (count > 0) {
            if (count < segments.count()) {
                producers.secure(segments, segments.get(count).baseOffset(), nowMs);
            }
            segments.dropFirst(count, nowMs + config.fileDeleteDelayMs());
            producers.dropBelow(segments.first().baseOffset());
            forgetOldEpochs();
            bounds.resize(segments.sizeBytes());
        }
    }

    /// Removes the epochs of deleted segments. Waits until their files are renamed, and stops at
    /// the first segment instead of the log start offset, because a crash may undo either change
    /// and expose the records again.
    private void forgetOldEpochs() {
        knowsOldEpochs = !segments.backlog().isEmpty();
        if (!knowsOldEpochs && !segments.isEmpty()) {
            epochs.sound(segments).truncateFromStart(segments.first().baseOffset());
        }
    }
}
