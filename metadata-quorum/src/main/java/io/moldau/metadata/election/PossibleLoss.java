package io.moldau.metadata.election;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The result of a partition's last election that compared logs. No replica was known to have all
/// committed records, so some may be missing.
///
/// @param firstOffset the first offset whose committed record may be missing
/// @param endOffset the end of the elected log, from which new records get their offsets
/// @param leaderEpoch the epoch of the elected leader
/// @param deletedUpTo the offset below which another replica had deleted the records, so that the
///   leader must delete them too
/// @param isRuledOut whether a synced replica took part, and nothing suggests that its disk has
///   lost records
/// @param divergence null unless the previous such election had given up the elected log
@NullMarked
public record PossibleLoss(
        long firstOffset,
        long endOffset,
        int leaderEpoch,
        long deletedUpTo,
        long timestampMs,
        boolean isRuledOut,
        @Nullable Divergence divergence) {
    /// How long the loss is listed as a problem of the cluster.
    public static final long WARNING_MS = 7 * 86_400_000L;

    /// From `offset` on, the elected log has other records than those that were written since
    /// `leaderEpoch`.
    public record Divergence(long offset, int leaderEpoch) {}

    /// Describes an election without a [Divergence].
    public PossibleLoss(
            long firstOffset,
            long endOffset,
            int leaderEpoch,
            long deletedUpTo,
            long timestampMs,
            boolean isRuledOut) {
        this(firstOffset, endOffset, leaderEpoch, deletedUpTo, timestampMs, isRuledOut, null);
    }

    /// @param earlier the result of the previous such election, which the new one must not hide
    public static PossibleLoss of(
            BestLog best,
            int leaderEpoch,
            long timestampMs,
            boolean isRuledOut,
            @Nullable PossibleLoss earlier) {
        long firstOffset = best.firstUncertainOffset();
        if (earlier != null && earlier.needsWarning(timestampMs)) {
            return new PossibleLoss(
                    isRuledOut ? earlier.firstOffset : Math.min(firstOffset, earlier.firstOffset),
                    best.endOffset(),
                    leaderEpoch,
                    best.deletedUpTo(),
                    isRuledOut ? earlier.timestampMs : timestampMs,
                    false);
        }
        return new PossibleLoss(
                firstOffset,
                best.endOffset(),
                leaderEpoch,
                best.deletedUpTo(),
                timestampMs,
                isRuledOut);
    }

    /// Returns this result for the case that records are missing after all.
    public PossibleLoss notRuledOut() {
        return new PossibleLoss(
                firstOffset, endOffset, leaderEpoch, deletedUpTo, timestampMs, false, divergence);
    }

    /// Returns this result for a leader that continues at `offset`, after the records in the object
    /// store.
    public PossibleLoss withEndOffset(long offset) {
        return new PossibleLoss(
                firstOffset, offset, leaderEpoch, deletedUpTo, timestampMs, isRuledOut, divergence);
    }

    /// Returns this result for the election of a log that `earlier` had given up. The offset is not
    /// below the start of the log, where a consumer might reset its position to the end.
    public PossibleLoss divergingFrom(PossibleLoss earlier) {
        return new PossibleLoss(
                Math.min(firstOffset, earlier.endOffset),
                endOffset,
                leaderEpoch,
                deletedUpTo,
                timestampMs,
                false,
                new Divergence(Math.max(earlier.endOffset, deletedUpTo), earlier.leaderEpoch));
    }

    /// Returns the highest position from before the election at which a consumer skips no record.
    public long positionMax() {
        return divergence == null ? endOffset : divergence.offset();
    }

    /// Returns the highest position at which a consumer skips no record, if its last record is from
    /// `recordEpoch`, an epoch before the election.
    public long positionMax(int recordEpoch) {
        return divergence != null && recordEpoch >= divergence.leaderEpoch()
                ? divergence.offset()
                : endOffset;
    }

    public boolean needsWarning(long nowMs) {
        return !isRuledOut && nowMs - timestampMs < WARNING_MS;
    }
}
