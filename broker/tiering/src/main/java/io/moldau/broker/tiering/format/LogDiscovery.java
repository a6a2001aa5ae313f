package io.moldau.broker.tiering.format;

import io.moldau.broker.objectstore.StoredObject;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the state of a remote log from its objects, when the metadata is lost or out of date.
///
/// The segment of the latest leader epoch with the highest end offset continues all committed ones,
/// and its index leads to them. It may not have been committed itself, but its records were. An
/// object that was written before its predecessors counts only if they exist.
public final class LogDiscovery {
    private final NavigableMap<SegmentKey, StoredObject> later = new TreeMap<>(SegmentKey.BY_EPOCH);
    private long firstOffset = Long.MAX_VALUE;

    private LogDiscovery() {}

    /// Returns the state that the store shows. It starts and ends no earlier than `known`.
    ///
    /// @param known an earlier state of the log, or only its topic ID, generation and partition
    public static TieredLog discover(SegmentReader reader, TieredLog known) throws IOException {
        var listing = new LogDiscovery();
        reader.list(known, (key, object) -> listing.add(known, key, object));
        var log = known.toBuilder().clearAdopting();
        var newest = listing.newest(reader, known);
        if (newest == null) {
            if (!known.hasNewest() || listing.firstOffset >= known.getEndOffset()) {
                return log.setStartOffset(known.getEndOffset())
                        .clearOldest()
                        .clearNewest()
                        .clearSkipped()
                        .clearStartEpoch()
                        .clearMaxTimestampMs()
                        .build();
            }
            // Retention deletes the oldest objects first, so a newest one that is missing was lost.
            return startingAt(Math.max(known.getStartOffset(), listing.firstOffset), log, reader);
        }

        var index = reader.index(known, newest);
        long maxTimestampMs = newest.getMaxTimestampMs();
        for (var range : index.getEarlierList()) {
            maxTimestampMs = Math.max(maxTimestampMs, range.getMaxTimestampMs());
        }
        // Retention may have deleted objects since the last upload.
        long start =
                Math.max(
                        known.getStartOffset(),
                        Math.max(index.getLogStartOffset(), listing.firstOffset));
        log.setNewest(newest)
                .setEndOffset(newest.getEndOffset())
                .setNextNumber(newest.getNumber() + 1)
                .setEndPosition(newest.getEndPosition())
                .setMaxTimestampMs(maxTimestampMs);
        return startingAt(start, log, reader);
    }

    private static TieredLog startingAt(long start, TieredLog.Builder log, SegmentReader reader)
            throws IOException {
        if (start >= log.getOldest().getEndOffset()) {
            log.clearOldest();
        }
        var moved = log.setStartOffset(start).build();
        return log.setStartEpoch(SegmentHistory.epochAt(reader.epochs(moved), start))
                .setOldest(reader.segmentAt(moved, start))
                .build();
    }

    /// Returns null if no segment follows the known ones.
    private @Nullable RemoteSegment newest(SegmentReader reader, TieredLog known)
            throws IOException {
        for (var candidate : later.descendingMap().entrySet()) {
            if (known.hasNewest()
                    && SegmentKey.BY_EPOCH.compare(
                                    candidate.getKey(), SegmentKey.of(known.getNewest()))
                            < 0) {
                break;
            }
            var segment = describe(reader, known, candidate.getValue());
            if (reader.hasPredecessors(
                    known,
                    segment,
                    key -> later.containsKey(key) || key.endOffset() <= known.getEndOffset())) {
                return segment;
            }
        }
        return null;
    }

    /// Only the operator can give up the newest records, whose offsets would then be used again.
    private static RemoteSegment describe(
            SegmentReader reader, TieredLog known, StoredObject object) throws IOException {
        try {
            return reader.describe(object);
        } catch (CorruptObjectException e) {
            if (!known.getAdopting()) {
                throw e;
            }
            throw new CorruptObjectException(
                    "The newest object %s is corrupt. Restore it from a copy of the bucket, or delete it to continue without its records"
                            .formatted(object.key()));
        }
    }

    private boolean add(TieredLog known, SegmentKey key, StoredObject object) {
        if (key.endOffset() > known.getStartOffset()) {
            firstOffset = Math.min(firstOffset, key.startOffset());
            if (key.startOffset() >= known.getEndOffset()) {
                later.put(key, object);
            }
        }
        return false;
    }
}
