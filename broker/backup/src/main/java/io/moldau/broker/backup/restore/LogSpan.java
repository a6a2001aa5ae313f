package io.moldau.broker.backup.restore;

import io.moldau.proto.backup.LogBackup;
import java.io.IOException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// The records of one partition of a backup up to a time limit. It reads only the objects that the
/// recorded times do not decide. Blocks. One thread at a time may use it.
///
/// The records end before the first batch with a later timestamp. A producer may have set that
/// timestamp, but a broker sets that of a marker: the records before a marker of the time were
/// written by then, and are included.
final class LogSpan {
    private record First(long offset, long timeMs) {}

    private interface Visitor {
        /// Returns true to stop.
        boolean visit(LogObjects.Part part, PartSummary summary);
    }

    private final LogObjects objects;
    private final LogBackup log;
    private final PartReader reader;
    private final long untilMs;
    private final long backupBegunMs;
    private long laterOffset;
    private long endOffset;
    private long lastEarlierOffset = -1;
    private @Nullable First first;

    private LogSpan(LogObjects objects, PartReader reader, long backupBegunMs) {
        this.objects = objects;
        this.log = objects.log();
        this.reader = reader;
        this.untilMs = reader.untilMs();
        this.backupBegunMs = backupBegunMs;
        this.laterOffset = log.getEndOffset();
        this.endOffset = log.getEndOffset();
    }

    /// Reads nothing unless the reader has a time limit.
    static LogSpan of(LogObjects objects, PartReader reader, long backupBegunMs)
            throws IOException {
        var span = new LogSpan(objects, reader, backupBegunMs);
        if (span.untilMs < Long.MAX_VALUE) {
            span.findEnd();
        }
        return span;
    }

    private void findEnd() throws IOException {
        visit(
                0,
                untilMs + 1,
                true,
                (_, summary) -> {
                    laterOffset =
                            summary.firstLaterOffset() < 0
                                    ? laterOffset
                                    : summary.firstLaterOffset();
                    return summary.firstLaterOffset() >= 0;
                });
        // Every transaction of a backup that began by then had ended by then.
        boolean hasAllTransactions = untilMs >= backupBegunMs;
        if (!isCut() || (hasAllTransactions && log.getCommittedCount() > 0)) {
            return;
        }
        endOffset = laterOffset;
        visit(
                laterOffset,
                Long.MIN_VALUE,
                false,
                (_, summary) -> {
                    lastEarlierOffset = Math.max(lastEarlierOffset, summary.lastEarlierOffset());
                    endOffset = Math.max(endOffset, summary.lastEarlierMarkerOffset() + 1);
                    if (hasAllTransactions) {
                        endOffset = Math.max(endOffset, summary.lastCommitOffset() + 1);
                    }
                    return !hasAllTransactions
                            && summary.lastEarlierOffset() < 0
                            && !summary.isWithinTransactions();
                });
    }

    private boolean isCut() {
        return laterOffset < log.getEndOffset();
    }

    /// Visits the parts that end after an offset, from the first that may have a time.
    ///
    /// @param skipsEarlier true to omit the earlier parts that follow it too
    private void visit(long offset, long sinceMs, boolean skipsEarlier, Visitor visitor)
            throws IOException {
        long neededMs = sinceMs;
        for (var extent : objects.all()) {
            if (extent.endOffset() <= offset || extent.maxTimestampMs() < neededMs) {
                continue;
            }
            for (var part : extent.parts().read()) {
                if (part.endOffset() > Math.max(offset, extent.startOffset())
                        && part.maxTimestampMs() >= neededMs) {
                    neededMs = skipsEarlier ? neededMs : Long.MIN_VALUE;
                    if (visitor.visit(part, reader.read(extent, part))) {
                        return;
                    }
                }
            }
        }
    }

    LogObjects objects() {
        return objects;
    }

    long startOffset() {
        return objects.startOffset();
    }

    /// Markers that the restore adds follow this offset.
    long endOffset() {
        return Math.max(startOffset(), endOffset);
    }

    /// Returns true if the records continue after the first batch with a later timestamp.
    boolean isExtended() {
        return endOffset > laterOffset;
    }

    /// Returns true if the partition has a later batch, so that no later backup adds to the span.
    boolean reachesLimit() {
        return isCut();
    }

    /// Returns true if a batch up to the limit is known to follow the end.
    boolean omitsEarlierRecords() {
        return lastEarlierOffset >= endOffset;
    }

    /// Reads nothing without a time limit.
    boolean hasRecords() throws IOException {
        if (startOffset() >= endOffset) {
            return false;
        }
        return untilMs == Long.MAX_VALUE
                || (isFirstTimeRecorded() && log.getFirstTimestampMs() <= untilMs)
                || first().offset() < endOffset;
    }

    private boolean isFirstTimeRecorded() {
        return log.hasFirstTimestampMs() && !log.hasTier() && startOffset() == log.getStartOffset();
    }

    /// Returns the timestamp of the first batch with records if that needs no reading; else -1.
    long knownFirstTimeMs() {
        if (isFirstTimeRecorded()) {
            return log.getFirstTimestampMs();
        }
        return first == null ? -1 : first.timeMs();
    }

    /// Returns the timestamp of the first batch with records, or -1 if there is none.
    long firstTimeMs() throws IOException {
        return isFirstTimeRecorded() ? log.getFirstTimestampMs() : first().timeMs();
    }

    private First first() throws IOException {
        if (first == null) {
            var found = new ArrayList<First>();
            visit(
                    0,
                    Long.MIN_VALUE,
                    false,
                    (_, summary) ->
                            summary.firstRecordOffset() >= 0
                                    && found.add(
                                            new First(
                                                    summary.firstRecordOffset(),
                                                    summary.firstRecordMs())));
            first = found.isEmpty() ? new First(Long.MAX_VALUE, -1) : found.getFirst();
        }
        return first;
    }

    CommitMarkers commitMarkers() throws IOException {
        return new CommitMarkers(objects, reader, endOffset, backupBegunMs);
    }
}
