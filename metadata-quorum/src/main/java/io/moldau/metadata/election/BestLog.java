package io.moldau.metadata.election;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The best of the logs that the replicas of a partition have reported.
///
/// The log of a last in-sync replica is a prefix of the committed records and an uncommitted tail,
/// so the latest of these logs has every committed record that any of them has. Another replica may
/// end with the tail of a deposed leader, even in a later epoch. It wins only if it contains that
/// log.
///
/// @param owners the replicas that have this log
/// @param firstUncertainOffset the offset below which the log has all committed records, and the
///   markers of their transactions
/// @param deletedUpTo the offset below which a replica has deleted the records of this log
@NullMarked
public record BestLog(
        List<Integer> owners, long firstUncertainOffset, long deletedUpTo, long endOffset) {
    /// @param candidates must not be empty
    /// @param lastInSync see [LogComparison#lastInSync()]
    /// @param formerIsr the replicas that may have had all committed records too
    public static BestLog of(
            List<LogReport> candidates, List<Integer> lastInSync, List<Integer> formerIsr) {
        var ofLastInSync = improve(null, candidates, lastInSync::contains);
        var ofFormerIsr = improve(ofLastInSync, candidates, formerIsr::contains);
        var best = Objects.requireNonNull(improve(ofFormerIsr, candidates, _ -> true));
        var owners = new ArrayList<Integer>();
        long certain = ofLastInSync == null ? 0 : ofLastInSync.endOffset();
        long deletedUpTo = 0;
        for (var candidate : candidates) {
            var log = candidate.log();
            if (log.contains(best) && best.contains(log)) {
                owners.add(candidate.nodeId());
            }
            if (lastInSync.contains(candidate.nodeId())
                    || log.equals(best)
                    || (!log.isEmpty() && best.contains(log))) {
                certain = Math.max(certain, log.highWatermark());
                deletedUpTo = Math.max(deletedUpTo, log.deletedUpTo());
            }
        }
        return new BestLog(
                List.copyOf(owners),
                // A transaction whose marker was lost can be aborted although it was committed.
                Math.min(certain, best.stableOffset()),
                Math.min(deletedUpTo, best.endOffset()),
                best.endOffset());
    }

    /// Returns the latest of the selected logs that contain `base`, or `base` if none is later.
    private static @Nullable LogRange improve(
            @Nullable LogRange base, List<LogReport> candidates, IntPredicate isSelected) {
        var best = base;
        for (var candidate : candidates) {
            var log = candidate.log();
            if (isSelected.test(candidate.nodeId())
                    && (base == null || log.contains(base))
                    && (best == null || log.isLaterThan(best))) {
                best = log;
            }
        }
        return best;
    }
}
