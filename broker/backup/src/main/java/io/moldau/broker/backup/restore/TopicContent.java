package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.FallbackStore;
import io.moldau.broker.backup.format.ObjectSources;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The records that a restore would take from one topic of a backup. Blocks.
///
/// @param spans by partition index
record TopicContent(StoredBackup backup, TopicImage topic, List<LogSpan> spans) {
    /// How long before a time limit the markers are read at first.
    private static final long LOOKBACK_MS = 1_000;

    static SegmentReader segmentsOf(StoredBackup backup, Function<String, ObjectStore> stores) {
        var sources = ObjectSources.byPrefix(backup.metadata().image());
        var store = new FallbackStore(backup.store().store(), () -> sources, stores);
        return new BackupStore(store, backup.store().keys()).segments();
    }

    static TopicContent of(
            StoredBackup backup,
            TopicImage topic,
            SegmentReader segments,
            Omissions omissions,
            PartReader reader)
            throws IOException {
        var spans = new ArrayList<LogSpan>();
        for (var log : backup.logsOf(topic)) {
            var objects =
                    new LogObjects(
                            backup.store(),
                            segments,
                            topic.name(),
                            log,
                            omissions.within(topic.name(), log));
            spans.add(LogSpan.of(objects, reader, backup.manifest().getBegunMs()));
        }
        return new TopicContent(backup, topic, spans);
    }

    long begunMs() {
        return backup.manifest().getBegunMs();
    }

    boolean hasRecords() throws IOException {
        for (var span : spans) {
            if (span.hasRecords()) {
                return true;
            }
        }
        return false;
    }

    /// Returns the earliest timestamp at the start of a partition, or [Long#MAX_VALUE].
    long firstTimeMs() throws IOException {
        long firstMs = Long.MAX_VALUE;
        for (var span : spans) {
            if (span.hasRecords() && span.firstTimeMs() >= 0) {
                firstMs = Math.min(firstMs, span.firstTimeMs());
            }
        }
        return firstMs;
    }

    /// Returns true if a transaction was open at the time limit whose markers [#tornCommits] may
    /// not match: they have no epoch of their own, or its records precede the period that is
    /// searched.
    boolean mayMissTornCommits(long untilMs) throws IOException {
        if (!canTear(untilMs)) {
            return false;
        }
        for (var span : spans) {
            for (var marker :
                    span.reachesLimit()
                            ? span.commitsSince(untilMs - LOOKBACK_MS)
                            : List.<TransactionSplit.Marker>of()) {
                if (!marker.isRestored()
                        && marker.recordsMs() <= untilMs
                        && (!marker.hasOwnEpoch()
                                || marker.recordsMs()
                                        < untilMs - TransactionSplit.MARKER_DELAY_MS_MAX)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean canTear(long untilMs) {
        return untilMs > 0 && untilMs < begunMs() && spans.size() > 1;
    }

    /// Returns the commit markers whose transactions the time limit would tear.
    List<TransactionSplit.Marker> tornCommits(long untilMs) throws IOException {
        if (!canTear(untilMs)) {
            return List.of();
        }
        long earliestMs = untilMs - TransactionSplit.MARKER_DELAY_MS_MAX;
        long sinceMs = Long.MAX_VALUE;
        for (var span : spans) {
            if (span.mayLackMarkers()) {
                sinceMs = earliestMs;
            } else if (span.reachesLimit()) {
                // The other markers of a transaction follow its records in this partition.
                for (var marker : span.commitsSince(untilMs - LOOKBACK_MS)) {
                    if (!marker.isRestored()) {
                        sinceMs = Math.min(sinceMs, Math.min(untilMs, marker.recordsMs()));
                    }
                }
            }
        }
        var commits = new ArrayList<TransactionSplit.Marker>();
        for (var span : sinceMs == Long.MAX_VALUE ? List.<LogSpan>of() : spans) {
            commits.addAll(span.commitsSince(Math.max(earliestMs, sinceMs - LOOKBACK_MS)));
        }
        return List.copyOf(TransactionSplit.torn(commits));
    }
}
