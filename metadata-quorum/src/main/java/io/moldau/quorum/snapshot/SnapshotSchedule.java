package io.moldau.quorum.snapshot;

import org.jspecify.annotations.NullMarked;

/// Decides when a node writes a snapshot, and how much of the log it keeps before it. Both follow
/// the size of the state. Not thread-safe.
@NullMarked
public final class SnapshotSchedule {
    /// Replaying this multiple of a snapshot in a cold JVM takes about as long as reading the
    /// snapshot.
    private static final int LOG_TO_SNAPSHOT_RATIO = 8;

    private static final long INTERVAL_BYTES_MIN = 512L << 10;

    /// Above this, the interval is the snapshot's own size, so that a node writes no more bytes of
    /// snapshots than of log.
    private static final long LARGE_INTERVAL_BYTES = 64L << 20;

    /// The limit on entries applies once for each this many bytes of the snapshot.
    private static final long BYTES_PER_ENTRY_LIMIT = 16L << 20;

    /// The tail is a fraction of the snapshot, because every start reads it.
    private static final int SNAPSHOT_TO_TAIL_RATIO = 2;

    private final int entriesMax;
    private long entries;
    private long bytes;

    // The interval that ended with the last snapshot.
    private long previousEntries;
    private long previousBytes;

    /// @param entriesMax the number of entries between two snapshots of a small state
    public SnapshotSchedule(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    public void onApplied(int entryBytes) {
        entries++;
        bytes += entryBytes;
    }

    /// @param snapshotBytes the size of the latest snapshot, or 0
    public boolean isDue(long snapshotBytes) {
        long bytesMax =
                Math.clamp(
                        snapshotBytes * LOG_TO_SNAPSHOT_RATIO,
                        INTERVAL_BYTES_MIN,
                        Math.max(LARGE_INTERVAL_BYTES, snapshotBytes));
        return bytes > bytesMax
                || entries >= entriesMax * Math.max(1, snapshotBytes / BYTES_PER_ENTRY_LIMIT);
    }

    /// Called when a snapshot is started, or received from the leader.
    public void onSnapshot() {
        previousEntries = entries;
        previousBytes = bytes;
        entries = 0;
        bytes = 0;
    }

    /// Returns how many entries before the last snapshot stay in the log, so that a node that was
    /// briefly away does not need the snapshot. Their size is estimated from the average entry.
    public long tailEntries(long snapshotBytes) {
        long tailBytes = snapshotBytes / SNAPSHOT_TO_TAIL_RATIO;
        return tailBytes >= previousBytes
                ? previousEntries
                : previousEntries * tailBytes / previousBytes;
    }
}
