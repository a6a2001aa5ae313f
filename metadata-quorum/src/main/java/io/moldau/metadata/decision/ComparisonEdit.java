package io.moldau.metadata.decision;

import io.moldau.metadata.election.BestLog;
import io.moldau.metadata.election.FormerLeadership;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.LogReport;
import io.moldau.metadata.election.PossibleLoss;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of a [PartitionChange] that concerns its [LogComparison], and decides when the replicas
/// have given enough answers for an election.
@NullMarked
final class ComparisonEdit {
    private final Set<Integer> lastInSync = new TreeSet<>();
    private final Set<Integer> synced = new TreeSet<>();
    private final Map<Integer, LogReport> reports = new TreeMap<>();
    private boolean isRequested;
    private boolean hasWaitEnded;
    private @Nullable FormerLeadership retainedLeadership;

    ComparisonEdit(@Nullable LogComparison before) {
        if (before != null) {
            lastInSync.addAll(before.lastInSync());
            synced.addAll(before.synced());
            before.reports().forEach(report -> reports.put(report.nodeId(), report));
            isRequested = before.isRequested();
            retainedLeadership = before.retainedLeadership();
        }
    }

    static ComparisonEdit ofSynced(Collection<Integer> synced) {
        return new ComparisonEdit(LogComparison.of(synced, synced));
    }

    ComparisonEdit copy() {
        var copy = new ComparisonEdit(build());
        copy.hasWaitEnded = hasWaitEnded;
        return copy;
    }

    Set<Integer> lastInSync() {
        return lastInSync;
    }

    /// Only those count that are also in [#lastInSync()].
    Set<Integer> synced() {
        synced.retainAll(lastInSync);
        return synced;
    }

    void addSynced(int nodeId) {
        lastInSync.add(nodeId);
        synced.add(nodeId);
    }

    void request() {
        isRequested = true;
    }

    boolean isRequested() {
        return isRequested;
    }

    void endWait() {
        hasWaitEnded = true;
    }

    /// A replica that was killed since its last report may no longer know the former leadership.
    void add(LogReport report) {
        var earlier = reports.get(report.nodeId());
        if (report.log().lostUpTo() > 0
                || (earlier != null && earlier.log().endOffset() > report.log().endOffset())) {
            synced.remove(report.nodeId());
        }
        reports.merge(
                report.nodeId(),
                report,
                (last, next) ->
                        last.log().equals(next.log())
                                ? last
                                : new LogReport(
                                        next.nodeId(),
                                        next.log(),
                                        next.former() == null ? last.former() : next.former(),
                                        next.timestampMs()));
    }

    void removeReport(int nodeId) {
        retainedLeadership = build().formerLeadership();
        reports.remove(nodeId);
    }

    void removeReports() {
        retainedLeadership = build().formerLeadership();
        reports.clear();
    }

    LogComparison build() {
        return new LogComparison(
                List.copyOf(lastInSync),
                List.copyOf(synced()),
                List.copyOf(reports.values()),
                isRequested,
                retainedLeadership);
    }

    /// Returns the time of the last report.
    long timestampMs() {
        return reports.values().stream().mapToLong(LogReport::timestampMs).max().orElse(0);
    }

    /// Returns the log to elect, or null if more answers are needed. None of its owners may be
    /// eligible yet, because a node reports its logs before it is unfenced.
    ///
    /// @param elr its members are offline
    /// @param minIsr the number of replicas that a commit needs
    /// @param isUnclean whether the operator accepts the loss of what only an absent replica has
    @Nullable BestLog bestLog(
            List<Integer> replicas,
            int minIsr,
            List<Integer> elr,
            List<Integer> lastLeader,
            PartitionRules rules,
            boolean isUnclean) {
        var current = build();
        if (!isUnclean && current.awaitsMissingLog()) {
            return null;
        }
        var former = current.formerLeadership();
        boolean hasAll =
                replicas.stream()
                        .allMatch(id ->
                                reports.containsKey(id) || (isRequested && !rules.eligible(id)));
        boolean isDue;
        if (isUnclean && hasWaitEnded) {
            isDue = true;
        } else if (elr.stream().anyMatch(reports::containsKey)) {
            isDue = false; // That replica is complete, and is elected when it is unfenced.
        } else {
            isDue =
                    (isUnclean || lastInSync.stream().anyMatch(reports::containsKey))
                            && (hasAll
                                    || (hasWaitEnded
                                            && (hasEnoughSynced(minIsr, elr)
                                                    || mayOmitAbsentReplicas(
                                                            former, elr, lastLeader, rules))));
        }
        var candidates = candidates(rules, isUnclean);
        return isDue && !candidates.isEmpty()
                ? BestLog.of(
                        candidates,
                        Stream.concat(lastInSync.stream(), elr.stream()).toList(),
                        former == null ? List.of() : former.isr())
                : null;
    }

    private List<LogReport> candidates(PartitionRules rules, boolean isUnclean) {
        return reports.values().stream()
                .filter(report -> !(isUnclean && hasWaitEnded) || rules.eligible(report.nodeId()))
                .toList();
    }

    boolean hasReportedNoLoss(int nodeId) {
        var report = reports.get(nodeId);
        return report != null && report.log().lostUpTo() == 0;
    }

    /// Returns true if the replica has reported a log with records that `earlier` has given up.
    boolean hasAbandonedLog(int nodeId, PossibleLoss earlier) {
        var report = reports.get(nodeId);
        return report != null
                && report.log().isMissing()
                && report.log().endOffset() > earlier.endOffset();
    }

    /// Returns true if a synced replica was a candidate for `best`, and no replica knows of a lost
    /// record beyond it. A synced log that ends below another one's high watermark proves nothing:
    /// its disk has lost synced records.
    boolean rulesOutLoss(BestLog best, PartitionRules rules, boolean isUnclean) {
        var logs = reports.values().stream().map(LogReport::log).toList();
        long highWatermark = logs.stream().mapToLong(LogRange::highWatermark).max().orElse(0);
        return candidates(rules, isUnclean).stream()
                        .filter(report -> synced().contains(report.nodeId()))
                        .anyMatch(report -> report.log().endOffset() >= highWatermark)
                && logs.stream()
                        .filter(log -> !log.isMissing())
                        .allMatch(log ->
                                Math.max(log.highWatermark(), log.lostUpTo()) <= best.endOffset());
    }

    /// A synced replica has all committed records, unless its disk was restored from a snapshot or
    /// ignores syncs. So before an absent replica is omitted, as many replicas as a commit needs
    /// must have answered after a crash. If that is one, the election trusts its disk alone.
    private boolean hasEnoughSynced(int minIsr, List<Integer> elr) {
        long crashes =
                reports.values().stream()
                        .filter(report ->
                                synced().contains(report.nodeId()) || report.former() != null)
                        .count();
        return synced().stream().anyMatch(reports::containsKey)
                && ((elr.isEmpty() && reports.keySet().containsAll(lastInSync))
                        || crashes >= minIsr);
    }

    /// The leader from before the crash must have answered. An absent replica that is synced or in
    /// the ELR may be complete, so one failure must not suffice to lose its records: as many
    /// members of the former ISR as a commit needs, and at least two, must have answered after a
    /// possible loss.
    private boolean mayOmitAbsentReplicas(
            @Nullable FormerLeadership former,
            List<Integer> elr,
            List<Integer> lastLeader,
            PartitionRules rules) {
        boolean omitsComplete = !elr.isEmpty() || !reports.keySet().containsAll(synced());
        if (former == null) {
            return !omitsComplete && lastLeader.stream().anyMatch(reports::containsKey);
        }
        long losses =
                reports.values().stream()
                        .filter(report ->
                                report.former() != null && former.isr().contains(report.nodeId()))
                        .count();
        return reports.containsKey(former.leader())
                && (!omitsComplete || losses >= Math.max(2, rules.configuredMinIsr()));
    }
}
