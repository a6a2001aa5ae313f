package io.moldau.metadata.election;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The offsets and leader epochs of a replica's log.
///
/// @param deletedUpTo the offset below which the records are deleted from the partition
/// @param highWatermark the last one that the replica has stored
/// @param stableOffset where the first transaction without a marker starts, or the end offset
/// @param epochs the last [#EPOCHS_MAX] epochs that have records, the oldest first
/// @param lostUpTo the end of the records that the replica knows it has lost or cannot read, or 0;
///   see also [#isMissing()]
@NullMarked
public record LogRange(
        long deletedUpTo,
        long highWatermark,
        long stableOffset,
        long endOffset,
        List<Epoch> epochs,
        long lostUpTo) {
    public static final int EPOCHS_MAX = 16;

    /// The report of a replica that has no log at all.
    public static final LogRange MISSING = new LogRange(0, 0, 0, List.of()).asMissing();

    /// Describes a log without a known loss.
    public LogRange(
            long deletedUpTo,
            long highWatermark,
            long stableOffset,
            long endOffset,
            List<Epoch> epochs) {
        this(deletedUpTo, highWatermark, stableOffset, endOffset, epochs, 0);
    }

    /// Describes a log without a known loss or an open transaction.
    public LogRange(long deletedUpTo, long highWatermark, long endOffset, List<Epoch> epochs) {
        this(deletedUpTo, highWatermark, endOffset, endOffset, epochs);
    }

    /// @param firstOffset the first offset of the epoch that the log still has
    public record Epoch(int epoch, long firstOffset) {}

    public LogRange withLostUpTo(long offset) {
        return new LogRange(deletedUpTo, highWatermark, stableOffset, endOffset, epochs, offset);
    }

    /// Returns true if the replica does not have the log that it last wrote to, and so cannot tell
    /// how many records it lacks. That log may be on a disk that is not mounted.
    public boolean isMissing() {
        return lostUpTo == Long.MAX_VALUE;
    }

    /// See [#isMissing()].
    public LogRange asMissing() {
        return withLostUpTo(Long.MAX_VALUE);
    }

    /// Returns true if the replica knows that it has had records beyond the end of this log.
    public boolean hasLostEnd() {
        return lostUpTo > endOffset;
    }

    boolean isEmpty() {
        return epochs.isEmpty();
    }

    /// Returns the epoch of the last record. The log must not be empty.
    private int lastEpoch() {
        return epochs.getLast().epoch();
    }

    /// Returns true if this log has all records of `other`, or has deleted them. Two logs that have
    /// the same epoch at an offset are equal up to it (KIP-101).
    boolean contains(LogRange other) {
        if (endOffset < other.endOffset || (isEmpty() && !other.isEmpty())) {
            return false;
        }
        if (other.isEmpty()) {
            return true;
        }
        for (var each : epochs.reversed()) {
            if (each.firstOffset() < other.endOffset) {
                return each.epoch() == other.lastEpoch();
            }
        }
        return epochs.getFirst().epoch() >= other.lastEpoch();
    }

    /// Returns true if the last record of this log was written after that of `other`.
    boolean isLaterThan(LogRange other) {
        boolean differInEpoch = !isEmpty() && !other.isEmpty() && lastEpoch() != other.lastEpoch();
        return differInEpoch ? lastEpoch() > other.lastEpoch() : endOffset > other.endOffset;
    }
}
