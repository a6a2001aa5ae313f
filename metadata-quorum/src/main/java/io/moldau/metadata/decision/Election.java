package io.moldau.metadata.decision;

import static io.moldau.metadata.PartitionImage.NO_LEADER;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.election.BestLog;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.PossibleLoss;
import io.moldau.metadata.placement.LeaderChoice;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Selects the leader of a partition. It changes nothing; [PartitionChange] applies the result.
///
/// A node repeats the elections of a stored metadata log when it starts, so the result at a
/// released feature level must never change.
///
/// @param replicas the replicas after the change
/// @param minIsr the number of replicas that a commit needs
/// @param preferred leads if it is in the ISR and no other member is less impaired, or `NO_LEADER`
/// @param failedNode the replica whose log is currently unusable, or `NO_LEADER`
@NullMarked
record Election(
        PartitionImage before,
        PartitionRules rules,
        ReplicaHealth health,
        boolean isInternal,
        List<Integer> replicas,
        int minIsr,
        int preferred,
        int failedNode) {

    sealed interface Result {
        int leader();
    }

    /// The leader is still in the ISR, and continues.
    record Kept(int leader) implements Result {}

    /// A member of the ISR leads.
    record InSync(int leader) implements Result {}

    /// A member of the ELR leads.
    record Eligible(int leader) implements Result {}

    /// The last known leader leads again, although it may have lost records.
    record LastKnown(int leader) implements Result {}

    /// A replica that has reported the best log leads.
    ///
    /// @param elr the replicas that have all committed records until the leader can commit
    /// @param synced the replicas that remain [synced][LogComparison#synced()]
    record ByLog(int leader, List<Integer> elr, List<Integer> synced, PossibleLoss loss)
            implements Result {}

    /// A live replica leads without a comparison, and its log becomes authoritative.
    record Unclean(int leader) implements Result {}

    /// The partition waits for a member of `elr`, or for the answers to `comparison`.
    record None(List<Integer> elr, @Nullable LogComparison comparison) implements Result {
        @Override
        public int leader() {
            return NO_LEADER;
        }
    }

    /// Returns null if no member of the ISR can lead.
    @Nullable Result withinIsr(List<Integer> isr) {
        int current = before.leader();
        boolean leaderRemains = isr.contains(current) && rules.live(current);
        if (leaderRemains && (hasNoBetterLeader() || mustKeepLeader(isr))) {
            return new Kept(current);
        }
        var inSync = leastImpaired(isr);
        int lowestSeverity =
                inSync.isPresent() ? health.severity(inSync.getAsInt()) : Integer.MAX_VALUE;
        if (isr.contains(preferred)
                && mayLead(preferred)
                && health.severity(preferred) <= lowestSeverity) {
            return preferred == current ? new Kept(current) : new InSync(preferred);
        }
        if (leaderRemains && health.severity(current) <= lowestSeverity) {
            return new Kept(current);
        }
        return inSync.isPresent() ? new InSync(inSync.getAsInt()) : null;
    }

    /// Returns true in the common case, in which the other replicas need not be compared.
    private boolean hasNoBetterLeader() {
        return preferred == NO_LEADER && health.severity(before.leader()) == 0;
    }

    /// Returns true if a new leader epoch would stop writes that succeed now. A replica that does
    /// not apply metadata keeps replicating only in the epoch that it knows, and
    /// `min.insync.replicas` may require that replica. Internal topics have no producers, and their
    /// leaders are coordinators, which must apply metadata.
    private boolean mustKeepLeader(List<Integer> isr) {
        int stalled = 0;
        for (int id : isr) {
            stalled += health.has(id, Cause.METADATA_STALLED) ? 1 : 0;
        }
        return stalled > 0
                && !isInternal
                && isr.size() >= minIsr
                && isr.size() - stalled < minIsr
                && !health.has(before.leader(), Cause.DISK_STALLED)
                && !health.has(before.leader(), Cause.DISK_LOW);
    }

    /// Elects the leader of a partition whose ISR is empty.
    ///
    /// @param last the last known leader, if there is one
    /// @param comparison null if the partition does not compare logs
    /// @param isRequested whether an operator has requested an unclean election
    Result outsideIsr(
            List<Integer> elr,
            List<Integer> last,
            @Nullable ComparisonEdit comparison,
            boolean isRequested) {
        var eligible = leastImpaired(elr);
        if (eligible.isPresent()) {
            return new Eligible(eligible.getAsInt());
        }
        return comparison == null
                ? withoutComparison(elr, last, isRequested)
                : byComparison(elr, last, comparison.copy(), isRequested);
    }

    /// The election below [FeatureLevel#LOG_COMPARISONS], which is Kafka's. Internal topics use it
    /// at every level, and a single replica below [FeatureLevel#MISSING_LOGS].
    private Result withoutComparison(List<Integer> elr, List<Integer> last, boolean isRequested) {
        if (elr.isEmpty() && !last.isEmpty() && mayLead(last.getFirst())) {
            return new LastKnown(last.getFirst());
        }
        var any = leastImpaired(replicas);
        if (any.isPresent() && (isRequested || mayElectUnclean(elr, last))) {
            return new Unclean(any.getAsInt());
        }
        return hasLeaderFailed() && (elr.isEmpty() || elr.contains(failedNode))
                ? new LastKnown(failedNode)
                : new None(elr, null);
    }

    private Result byComparison(
            List<Integer> offlineElr,
            List<Integer> last,
            ComparisonEdit comparison,
            boolean isRequested) {
        var elr = offlineElr;
        if (isRequested) {
            comparison.request();
        }
        boolean isUnclean = isRequested || mayElectUnclean(elr, last);
        if (hasLeaderFailed()) {
            boolean hasUncleanRival = isUnclean && leastImpaired(replicas).isPresent();
            if (!hasUncleanRival && !mayHaveBetterCopy(elr, comparison)) {
                return new LastKnown(failedNode);
            }
            // Otherwise the next change would elect it again.
            elr = elr.stream().filter(id -> id != failedNode).toList();
            comparison.lastInSync().add(failedNode);
        }
        if (elr.isEmpty() && comparison.lastInSync().isEmpty()) {
            comparison.lastInSync().addAll(last);
        }
        var best = comparison.bestLog(replicas, minIsr, elr, last, rules, isUnclean);
        var owner = leastImpaired(best == null ? List.of() : best.owners());
        if (best != null && owner.isPresent()) {
            return withLog(owner.getAsInt(), best, elr, comparison, isUnclean);
        }
        boolean awaitsOnlyReplica = replicas.size() == 1 && !elr.isEmpty();
        boolean hasCandidates = isUnclean || !comparison.lastInSync().isEmpty();
        return new None(elr, hasCandidates && !awaitsOnlyReplica ? comparison.build() : null);
    }

    private boolean hasLeaderFailed() {
        return failedNode == before.leader() && rules.live(failedNode);
    }

    /// Returns true if the failed leader may lack committed records that another replica has.
    private boolean mayHaveBetterCopy(List<Integer> elr, ComparisonEdit comparison) {
        if (elr.contains(failedNode)) {
            return false;
        }
        return !elr.isEmpty() || comparison.lastInSync().stream().anyMatch(id -> id != failedNode);
    }

    private ByLog withLog(
            int leader,
            BestLog best,
            List<Integer> elr,
            ComparisonEdit comparison,
            boolean isUnclean) {
        boolean knowsMissingLogs = rules.supports(FeatureLevel.MISSING_LOGS);
        boolean isComplete = comparison.rulesOutLoss(best, rules, isUnclean);
        var earlier = before.possibleLoss();
        var loss =
                PossibleLoss.of(
                        best,
                        before.leaderEpoch() + 1,
                        comparison.timestampMs(),
                        isComplete,
                        earlier);
        if (knowsMissingLogs && earlier != null && comparison.hasAbandonedLog(leader, earlier)) {
            loss = loss.divergingFrom(earlier);
        }
        // The other synced replicas succeed the winner if its disk fails before they have rejoined.
        var synced = isComplete ? List.copyOf(comparison.synced()) : List.<Integer>of();
        // So does the ELR, unless the election may give up records that its members have.
        var kept = loss.isRuledOut() ? elr : List.<Integer>of();
        // So do the other replicas that have the elected log.
        var owners =
                best.owners().stream()
                        .filter(id -> comparison.hasReportedNoLoss(id) && !synced.contains(id))
                        .toList();
        var successors =
                replicas.stream()
                        .filter(id ->
                                kept.contains(id) || (knowsMissingLogs && owners.contains(id)))
                        .toList();
        return new ByLog(leader, successors, synced, loss);
    }

    /// After an import, all nodes start at once. The order in which they are unfenced must not
    /// decide whether records are lost, so only a requested election skips a better candidate.
    private boolean mayElectUnclean(List<Integer> elr, List<Integer> last) {
        return rules.uncleanElections()
                && elr.stream().noneMatch(rules.kafkaImport()::isAwaited)
                && last.stream().noneMatch(rules.kafkaImport()::isAwaited);
    }

    private OptionalInt leastImpaired(List<Integer> candidates) {
        return LeaderChoice.leader(replicas, candidates, this::mayLead, health::severity);
    }

    private boolean mayLead(int nodeId) {
        return nodeId != failedNode && rules.eligible(nodeId);
    }
}
