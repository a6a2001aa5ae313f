package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.restore.PartMarkers.Batch;
import io.moldau.broker.backup.restore.PartMarkers.Commit;
import io.moldau.broker.backup.restore.TransactionSplit.Identity;
import io.moldau.broker.backup.restore.TransactionSplit.Marker;
import io.moldau.log.LogConfig;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.proto.backup.LogBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the commit markers of one partition of a backup, on both sides of the end of its restored
/// records. A marker can be written any time after its decision, so every part after the end is
/// read, unless the backup has recorded that it has no marker of interest. Blocks. One thread at a
/// time may use it.
@NullMarked
final class CommitMarkers {
    /// How far in the future a producer may date a record.
    private static final long AHEAD_MS_MAX = LogConfig.defaults().messageTimestampAfterMaxMs();

    /// @param firstCommitMs see `LogBackup.first_commits_ms`; 0 if it is not recorded
    private record Source(LogObjects.Extent extent, LogObjects.Part part, long firstCommitMs) {}

    private final LogBackup log;
    private final PartReader reader;
    private final long endOffset;
    private final long backupBegunMs;
    private final List<LogObjects.Extent> extents;
    private final Map<Integer, List<Source>> sources = new HashMap<>(); // By extent.
    private final Map<String, PartMarkers.End> ends = new HashMap<>(); // By part ID.

    CommitMarkers(LogObjects objects, PartReader reader, long endOffset, long backupBegunMs)
            throws IOException {
        this.log = objects.log();
        this.reader = reader;
        this.endOffset = endOffset;
        this.backupBegunMs = backupBegunMs;
        this.extents = objects.all();
    }

    /// Returns the markers before the end that have at least this timestamp.
    List<Marker> restoredSince(long sinceMs) throws IOException {
        var markers = new ArrayList<Marker>();
        for (int i = 0; i < extents.size() && extents.get(i).startOffset() < endOffset; i++) {
            var parts = extents.get(i).maxTimestampMs() < sinceMs ? List.<Source>of() : partsOf(i);
            for (int j = 0; j < parts.size(); j++) {
                var source = parts.get(j);
                if (source.part().maxTimestampMs() >= sinceMs
                        && source.firstCommitMs() < Long.MAX_VALUE) {
                    for (var commit : read(source).commits()) {
                        if (commit.offset() < endOffset && commit.timeMs() >= sinceMs) {
                            add(markers, commit, new Place(i, j), Long.MAX_VALUE);
                        }
                    }
                }
                if (source.part().endOffset() >= endOffset) {
                    break;
                }
            }
        }
        return markers;
    }

    /// Returns the markers from the end on whose transactions may have been committed by this time.
    /// They include those that had not been written when the backup began.
    List<Marker> omittedUntil(long untilMs) throws IOException {
        var markers = new ArrayList<Marker>();
        for (int i = 0; i < extents.size(); i++) {
            var parts = extents.get(i).endOffset() <= endOffset ? List.<Source>of() : partsOf(i);
            for (int j = 0; j < parts.size(); j++) {
                var source = parts.get(j);
                if (source.part().endOffset() > endOffset && source.firstCommitMs() <= untilMs) {
                    for (var commit : read(source).commits()) {
                        if (commit.offset() >= endOffset) {
                            add(markers, commit, new Place(i, j), untilMs);
                        }
                    }
                }
            }
        }
        for (var pending : log.getCommittedList()) {
            var end = new Place(extents.size(), 0);
            var last = lastBatchBefore(end, pending.getProducerId());
            if (last != null && last.epoch() == pending.getProducerEpoch() && !last.isMarker()) {
                var marker =
                        new TxnEndMarker(
                                pending.getProducerId(),
                                (short) pending.getMarkerEpoch(),
                                0,
                                true,
                                pending.getDecidedMs());
                add(
                        markers,
                        new Commit(marker, log.getEndOffset(), backupBegunMs, null),
                        end,
                        untilMs);
            }
        }
        return markers;
    }

    /// Adds the marker unless it is known to be of a later transaction, or to end no records.
    private void add(List<Marker> markers, Commit commit, Place place, long untilMs)
            throws IOException {
        var marker = commit.marker();
        var identity = Identity.DECISION;
        long decidedMs = marker.decidedMs();
        if (!marker.hasDecisionTime()) {
            var records =
                    commit.previous() == null
                            ? lastBatchBefore(place, marker.producerId())
                            : dated(commit.previous(), place);
            if (records == null || records.isMarker()) {
                return;
            }
            identity = records.epoch() == marker.producerEpoch() ? Identity.NONE : Identity.EPOCH;
            // The decision follows the append of the records.
            decidedMs =
                    records.timeMs() > commit.timeMs()
                            ? records.brokerMs()
                            : Math.max(records.brokerMs(), records.timeMs() - AHEAD_MS_MAX);
        }
        if (decidedMs <= untilMs) {
            markers.add(
                    new Marker(
                            log.getPartition(),
                            commit.offset(),
                            marker.producerId(),
                            marker.producerEpoch(),
                            commit.timeMs(),
                            identity,
                            decidedMs));
        }
    }

    /// A part, by the index of its extent and its index in that.
    private record Place(int extent, int part) {}

    private @Nullable Batch lastBatchBefore(Place place, long producerId) throws IOException {
        for (var at = before(place); at != null; at = before(at)) {
            var batch = endOf(at).lastBatches().get(producerId);
            if (batch != null) {
                return dated(batch, at);
            }
        }
        return null;
    }

    /// Gives a batch the broker's time from the previous part, if its own has none before it.
    private Batch dated(Batch batch, Place place) throws IOException {
        var previous = batch.brokerMs() < 0 ? before(place) : null;
        return previous == null
                ? batch
                : new Batch(
                        batch.isMarker(),
                        batch.epoch(),
                        batch.timeMs(),
                        endOf(previous).brokerMs());
    }

    private @Nullable Place before(Place place) throws IOException {
        int extent = place.extent();
        int part = place.part();
        while (part == 0 && extent > 0) {
            part = partsOf(--extent).size();
        }
        return part == 0 ? null : new Place(extent, part - 1);
    }

    private PartMarkers.End endOf(Place place) throws IOException {
        var source = partsOf(place.extent()).get(place.part());
        var end = ends.get(source.part().id());
        return end == null ? read(source).end() : end;
    }

    private PartMarkers read(Source source) throws IOException {
        var markers = reader.readMarkers(source.extent(), source.part());
        ends.put(source.part().id(), markers.end());
        return markers;
    }

    private List<Source> partsOf(int index) throws IOException {
        var found = sources.get(index);
        if (found == null) {
            var extent = extents.get(index);
            long firstCommitMs =
                    extent.segment() == null
                            ? log.getFirstCommitsMsOrDefault(extent.endOffset(), 0)
                            : 0;
            found =
                    extent.parts().read().stream()
                            .map(part -> new Source(extent, part, firstCommitMs))
                            .toList();
            sources.put(index, found);
        }
        return found;
    }
}
