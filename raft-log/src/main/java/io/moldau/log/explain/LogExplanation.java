package io.moldau.log.explain;

import io.moldau.env.UnitFormat;
import io.moldau.log.LogConfig;
import io.moldau.log.LogSummary;
import io.moldau.log.clean.IdleRollPolicy;
import io.moldau.log.clean.RetentionPolicy;
import io.moldau.log.explain.SegmentReport.NextAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Explains the next action for each segment of a log under its retention and compaction settings.
/// Does no I/O and takes the time as an argument.
public final class LogExplanation {
    private static final String BLOCKED_BY_OLDER_SEGMENT =
            ", but an older segment is retained, and segments are deleted in order";

    private final LogSummary log;
    private final LogConfig config;
    private final long nowMs;
    private final long highWatermark;
    private final String atNextCheck;
    private final RetentionPolicy retention;
    private final String timeSetting;
    private final String sizeSetting;
    private final int expiredCount;

    private LogExplanation(
            LogSummary log,
            LogConfig config,
            long nowMs,
            long highWatermark,
            long checkIntervalMs) {
        this.log = log;
        this.config = config;
        this.nowMs = nowMs;
        this.highWatermark = highWatermark;
        this.atNextCheck = "at the next check, within " + UnitFormat.duration(checkIntervalMs);
        this.retention = config.localRetention();
        this.timeSetting =
                retention.retentionMs() == config.retention().retentionMs()
                        ? "retention.ms"
                        : "local.retention.ms";
        this.sizeSetting =
                retention.retentionBytes() == config.retention().retentionBytes()
                        ? "retention.bytes"
                        : "local.retention.bytes";
        this.expiredCount =
                retention.countExpired(
                        log.segments().stream()
                                .map(segment ->
                                        new RetentionPolicy.Candidate(
                                                segment.sizeBytes(), segment.retainedFromMs()))
                                .toList(),
                        nowMs);
    }

    /// Returns one report per segment, oldest first.
    ///
    /// @param checkIntervalMs `log.retention.check.interval.ms`
    public static List<SegmentReport> of(
            LogSummary log,
            LogConfig config,
            long nowMs,
            long highWatermark,
            long checkIntervalMs) {
        var explanation = new LogExplanation(log, config, nowMs, highWatermark, checkIntervalMs);
        var reports = new ArrayList<SegmentReport>();
        for (int i = 0; i < log.segments().size(); i++) {
            reports.add(explanation.report(i));
        }
        return reports;
    }

    private SegmentReport report(int index) {
        var segment = log.segments().get(index);
        boolean active = index == log.segments().size() - 1;
        var verdict = explain(index, segment, active);
        return new SegmentReport(
                segment, active, verdict.next(), verdict.dueMs(), verdict.reason());
    }

    private record Verdict(NextAction next, long dueMs, String reason) {}

    /// Returns an action that time alone does not trigger.
    private static Verdict untimed(NextAction next, String reason) {
        return new Verdict(next, Long.MAX_VALUE, reason);
    }

    private Verdict explain(int index, LogSummary.Segment segment, boolean active) {
        if (active && segment.sizeBytes() == 0) {
            return untimed(NextAction.KEPT, "empty active segment");
        }
        if (active && config.tiered().enabled()) {
            return index < expiredCount
                    ? new Verdict(
                            NextAction.CLOSED,
                            nowMs,
                            "active segment; %s: rolls %s"
                                    .formatted(expiryReason(segment), atNextCheck))
                    : explainActive(segment);
        }
        if (index < expiredCount) {
            return explainExpired(segment);
        }
        if (active) {
            return explainActive(segment);
        }
        if (!config.compacts()) {
            return explainClosed(index, segment);
        }
        var compaction = explainCompaction(index, segment);
        return config.deletes() ? combine(compaction, explainClosed(index, segment)) : compaction;
    }

    /// Returns the earlier action, with the reasons of both.
    private static Verdict combine(Verdict compaction, Verdict deletion) {
        var earlier = compaction.dueMs() <= deletion.dueMs() ? compaction : deletion;
        return new Verdict(
                earlier.next(), earlier.dueMs(), compaction.reason() + "; " + deletion.reason());
    }

    private Verdict explainCompaction(int index, LogSummary.Segment segment) {
        var plan = log.cleaning();
        if (segment.endOffset() <= log.cleanedUpTo()) {
            return untimed(NextAction.KEPT, "already compacted");
        }
        if (index < plan.segments()) {
            return plan.due()
                    ? new Verdict(NextAction.COMPACTED, nowMs, dueReason())
                    : untimed(NextAction.COMPACTED, notDueReason());
        }
        if (segment.endOffset() > log.cleanableEnd()) {
            return untimed(
                    NextAction.COMPACTED,
                    "only records below offset %s are committed, flushed and not in an open transaction"
                            .formatted(log.cleanableEnd()));
        }
        long lagMs = config.minCompactionLagMs();
        long dueMs = segment.largestTimestampMs() + lagMs;
        if (lagMs > 0 && dueMs > nowMs) {
            return new Verdict(
                    NextAction.COMPACTED,
                    dueMs,
                    "%s, min.compaction.lag.ms is %s"
                            .formatted(describeNewestRecord(segment), UnitFormat.duration(lagMs)));
        }
        return untimed(NextAction.COMPACTED, "an older segment cannot be compacted yet");
    }

    private String dueReason() {
        var plan = log.cleaning();
        if (!plan.overdue() && plan.dirtyRatio() <= config.minCleanableDirtyRatio()) {
            return "tombstones are due: compacted next";
        }
        return plan.overdue()
                ? "max.compaction.lag.ms, %s, is exceeded: compacted next"
                        .formatted(UnitFormat.duration(config.maxCompactionLagMs()))
                : "dirty ratio %s > min.cleanable.dirty.ratio %s: compacted next"
                        .formatted(
                                ratio(plan.dirtyRatio()), ratio(config.minCleanableDirtyRatio()));
    }

    private String notDueReason() {
        return "min.cleanable.dirty.ratio not reached: %s of %s"
                .formatted(
                        ratio(log.cleaning().dirtyRatio()), ratio(config.minCleanableDirtyRatio()));
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, value > 0 && value < 0.01 ? "%.4f" : "%.2f", value)
                .replaceAll("0+$", "")
                .replaceAll("\\.$", "");
    }

    private Verdict explainExpired(LogSummary.Segment segment) {
        var cause = expiryReason(segment);
        if (segment.endOffset() > highWatermark) {
            var reason =
                    "%s, but not all records are committed: the high watermark is %s"
                            .formatted(cause, highWatermark);
            return untimed(NextAction.DELETED, reason);
        }
        return new Verdict(
                NextAction.DELETED, nowMs, "%s: deleted %s".formatted(cause, atNextCheck));
    }

    private String expiryReason(LogSummary.Segment segment) {
        return nowMs >= retention.expiryMs(segment.retainedFromMs())
                ? describeNewestRecord(segment)
                        + ", "
                        + timeSetting
                        + " is "
                        + UnitFormat.duration(retention.retentionMs())
                : "the log size is %s, %s is %s"
                        .formatted(
                                UnitFormat.size(log.sizeBytes()),
                                sizeSetting,
                                UnitFormat.size(retention.retentionBytes()));
    }

    private String describeNewestRecord(LogSummary.Segment segment) {
        long ageMs = nowMs - segment.largestTimestampMs();
        if (segment.retainedFromMs() != segment.largestTimestampMs()) {
            return "newest record dated in the future, but last written %s ago"
                    .formatted(UnitFormat.duration(Math.max(0, nowMs - segment.retainedFromMs())));
        }
        return ageMs >= 0
                ? "newest record %s old".formatted(UnitFormat.duration(ageMs))
                : "newest record dated %s in the future".formatted(UnitFormat.duration(-ageMs));
    }

    private Verdict explainActive(LogSummary.Segment segment) {
        long dueMs =
                new IdleRollPolicy(log.segmentMs(), retention.retentionMs())
                        .dueMs(segment.rolledFromMs(), log.lastAppendMs());
        if (!config.deletes() && !config.compacts() && !config.tiered().enabled()) {
            return untimed(NextAction.KEPT, "active segment; cleanup.policy is empty");
        }
        var full = "when it reaches " + UnitFormat.size(config.segmentBytes());
        var reason =
                "active segment; %s; rolls %s%s%s"
                        .formatted(
                                describeNewestRecord(segment),
                                describeRollTime(dueMs),
                                full,
                                config.tiered().enabled()
                                        ? "; only closed segments are uploaded"
                                        : describeExpiry(segment));
        return new Verdict(NextAction.CLOSED, dueMs, reason);
    }

    private String describeExpiry(LogSummary.Segment segment) {
        long expiryMs = retention.expiryMs(segment.retainedFromMs());
        if (expiryMs <= nowMs) {
            return "; expired" + BLOCKED_BY_OLDER_SEGMENT;
        }
        return expiryMs == Long.MAX_VALUE
                ? ""
                : "; deleted in %s if no more records arrive"
                        .formatted(UnitFormat.duration(expiryMs - nowMs));
    }

    private String describeRollTime(long dueMs) {
        if (dueMs == Long.MAX_VALUE) {
            return "";
        }
        return (dueMs <= nowMs ? atNextCheck : "in " + UnitFormat.duration(dueMs - nowMs))
                + ", or ";
    }

    private Verdict explainClosed(int index, LogSummary.Segment segment) {
        if (!config.deletes() && !config.tiered().enabled()) {
            return untimed(NextAction.KEPT, "retained indefinitely: cleanup.policy is empty");
        }
        long expiryMs = retention.expiryMs(segment.retainedFromMs());
        if (expiryMs == Long.MAX_VALUE) {
            return untimed(NextAction.KEPT, timeSetting + " is -1, " + describeSizeLimit(index));
        }
        if (expiryMs <= nowMs) {
            var reason = describeNewestRecord(segment) + BLOCKED_BY_OLDER_SEGMENT;
            return untimed(NextAction.DELETED, reason);
        }
        var reason =
                "%s, %s is %s: deleted in %s"
                        .formatted(
                                describeNewestRecord(segment),
                                timeSetting,
                                UnitFormat.duration(retention.retentionMs()),
                                UnitFormat.duration(expiryMs - nowMs));
        // The local size limit of a tiered topic is usually reached long before its time limit.
        boolean namesSize = config.tiered().enabled() && retention.retentionBytes() >= 0;
        return new Verdict(
                NextAction.DELETED,
                expiryMs,
                namesSize ? reason + "; or " + describeSizeLimit(index) : reason);
    }

    /// Describes how much more must be written before size-based retention deletes this segment.
    private String describeSizeLimit(int index) {
        if (retention.retentionBytes() < 0) {
            return sizeSetting + " is -1: retained indefinitely";
        }
        long laterBytes = 0;
        for (var later : log.segments().subList(index + 1, log.segments().size())) {
            laterBytes += later.sizeBytes();
        }
        return "%s is %s: deleted after another %s is written"
                .formatted(
                        sizeSetting,
                        UnitFormat.size(retention.retentionBytes()),
                        UnitFormat.size(Math.max(0, retention.retentionBytes() - laterBytes)));
    }
}
