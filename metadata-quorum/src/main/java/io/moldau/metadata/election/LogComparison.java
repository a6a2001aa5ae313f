package io.moldau.metadata.election;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The candidates of a partition that have left the ISR or the ELR with a possible loss. While the
/// partition has no leader, its replicas report their logs here.
///
/// @param lastInSync the replicas that had all committed records before they may have lost the end
///   of their logs. Nothing has been committed since
/// @param synced those of them that had synced all of these records, and know of no loss. As long
///   as there is one, a leader commits nothing, even if its ISR is large enough. It must first
///   confirm that ISR, which shows that it has not crashed too
/// @param reports the answers in the current leader epoch, sorted by node ID
/// @param isRequested whether an operator has requested an unclean election
/// @param retainedLeadership the [#formerLeadership()] of reports that have ended. After a second
///   crash, the nodes may no longer have it
@NullMarked
public record LogComparison(
        List<Integer> lastInSync,
        List<Integer> synced,
        List<LogReport> reports,
        boolean isRequested,
        @Nullable FormerLeadership retainedLeadership) {
    public static LogComparison of(Collection<Integer> lastInSync) {
        return of(lastInSync, List.of());
    }

    public static LogComparison of(Collection<Integer> lastInSync, Collection<Integer> synced) {
        return new LogComparison(
                List.copyOf(lastInSync), List.copyOf(synced), List.of(), false, null);
    }

    public @Nullable LogReport reportOf(int nodeId) {
        for (var report : reports) {
            if (report.nodeId() == nodeId) {
                return report;
            }
        }
        return null;
    }

    public boolean hasAnswered(int nodeId) {
        return reportOf(nodeId) != null;
    }

    /// Returns true if only the return of a [missing][LogRange#isMissing()] log or an unclean
    /// election can give the partition a leader. A last in-sync replica lacks its log, and no other
    /// one has shown that it was in sync when it crashed. Such a replica may have been empty too,
    /// and have copied only a part since.
    public boolean awaitsMissingLog() {
        boolean isAnyMissing = false;
        for (var report : reports) {
            int id = report.nodeId();
            var former = report.former();
            if (lastInSync.contains(id) && report.log().isMissing()) {
                isAnyMissing = true;
            } else if (lastInSync.contains(id)
                    && (synced.contains(id) || (former != null && former.isr().contains(id)))) {
                return false;
            }
        }
        return isAnyMissing;
    }

    /// Returns the latest leadership that a replica knew before its crash. Returns null unless a
    /// last in-sync replica knows one, because the others may have crashed long before the last
    /// commit.
    public @Nullable FormerLeadership formerLeadership() {
        FormerLeadership latest = retainedLeadership;
        boolean isKnown = latest != null;
        for (var report : reports) {
            var former = report.former();
            if (former != null) {
                isKnown |= lastInSync.contains(report.nodeId());
                if (latest == null || former.partitionEpoch() > latest.partitionEpoch()) {
                    latest = former;
                }
            }
        }
        return isKnown ? latest : null;
    }
}
