package io.moldau.broker.tiering.format;

import io.moldau.broker.objectstore.StoredObject;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Derives the state of a remote log from its objects, when the metadata is lost or out of date.
///
/// The segment of the latest leader epoch with the highest end offset continues all committed ones,
/// and its index leads to them. It may not have been committed itself, but its records were.
public final class LogDiscovery {
    private @Nullable SegmentKey newest;
    private @Nullable StoredObject newestObject;
    private long firstOffset = Long.MAX_VALUE;

    private LogDiscovery() {}

    /// Returns the state that the store shows. It starts and ends no earlier than `known`.
    ///
    /// @param known an earlier state of the log, or only its topic ID, generation and partition
    public static TieredLog discover(SegmentReader reader, TieredLog known) throws IOException {
        var listing = new LogDiscovery();
        reader.list(known, (key, object) -> listing.add(known, key, object));
        var log = known.toBuilder().clearAdopting();
        if (!listing.hasLaterSegment(known)) {
            if (!known.hasNewest() || listing.firstOffset >= known.getEndOffset()) {
                return log.setStartOffset(known.getEndOffset())
                        .clearOldest()
                        .clearNewest()
                        .clearStartEpoch()
                        .clearMaxTimestampMs()
                        .build();
            }
            // Retention deletes the oldest objects first, so a newest one that is missing was lost.
            return startingAt(Math.max(known.getStartOffset(), listing.firstOffset), log, reader);
        }
        var newest = reader.describe(listing.newestObject);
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

    private boolean hasLaterSegment(TieredLog known) {
        return newest != null && newest.startOffset() >= known.getEndOffset();
    }

    private boolean add(TieredLog known, SegmentKey key, StoredObject object) {
        if (key.endOffset() <= known.getStartOffset()) {
            return false;
        }
        firstOffset = Math.min(firstOffset, key.startOffset());
        boolean isKnownNewest = known.hasNewest() && key.equals(SegmentKey.of(known.getNewest()));
        boolean isCandidate = isKnownNewest || key.startOffset() >= known.getEndOffset();
        if (isCandidate
                && (newest == null
                        || key.uploadEpoch() > newest.uploadEpoch()
                        || (key.uploadEpoch() == newest.uploadEpoch()
                                && key.endOffset() > newest.endOffset()))) {
            newest = key;
            newestObject = object;
        }
        return false;
    }
}
