package io.moldau.metadata.decision;

import static io.moldau.env.Invariant.check;
import static io.moldau.metadata.PartitionImage.NO_LEADER;

import io.moldau.env.Invariant;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ReplicaHealth;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogReport;
import io.moldau.metadata.election.PossibleLoss;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Computes the next state of one partition, like Kafka's `PartitionChangeBuilder`. The caller
/// first specifies the changes; [#build()] then completes a reassignment that has reached its
/// target, updates the ELR, applies the [Election] and removes impaired followers from the ISR.
///
/// The result always satisfies these invariants: the ISR is a subset of the replicas and contains
/// no fenced node; the leader, if any, is unfenced and in the ISR; the ISR and the ELR are
/// disjoint. [#build()] checks the leader and the fenced nodes, and `TransitionChecks` the rest.
///
/// See KIP-966 (eligible leader replicas) and KIP-455 (reassignment).
public final class PartitionChange {
    private final PartitionId partition;
    private final PartitionImage before;
    private final PartitionRules rules;
    private final ReplicaHealth health;
    private final boolean isInternal;
    private final Set<Integer> excludedFromElr = new HashSet<>();
    private List<Integer> replicas;
    private List<Integer> isr;
    private List<Integer> adding;
    private List<Integer> removing;
    private List<Integer> elr;
    private List<Integer> lastLeader;
    private int leader;
    private int preferred = NO_LEADER;
    private int failedNode = NO_LEADER;
    private int lostLogNode = NO_LEADER;
    private boolean isUncleanRequested;
    private boolean isIsrConfirmed;
    private boolean bumpLeaderEpoch;
    private boolean bumpPartitionEpoch;
    private @Nullable PossibleLoss possibleLoss;

    /// Created on demand, because this class runs for every partition of a fenced node.
    private @Nullable ComparisonEdit comparison;

    public PartitionChange(
            TopicImage topic, int index, PartitionImage before, PartitionRules rules) {
        this.before = before;
        this.rules = rules;
        partition = new PartitionId(topic.id(), index);
        health = new ReplicaHealth(rules.nodes(), partition);
        isInternal = Topic.isInternal(topic.name());
        replicas = before.replicas();
        isr = before.isr();
        adding = before.addingReplicas();
        removing = before.removingReplicas();
        elr = before.elr();
        lastLeader = before.lastKnownElr();
        leader = before.leader();
        possibleLoss = before.possibleLoss();
        comparison = before.comparison() == null ? null : new ComparisonEdit(before.comparison());
    }

    private ComparisonEdit comparison() {
        if (comparison == null) {
            comparison = new ComparisonEdit(null);
        }
        return comparison;
    }

    /// The state of an internal topic is in the quorum, so its partitions do not wait for answers.
    private boolean comparesLogs() {
        return !isInternal
                && rules.supports(
                        replicas.size() > 1
                                ? FeatureLevel.LOG_COMPARISONS
                                : FeatureLevel.MISSING_LOGS);
    }

    /// A leader reports only that its log has lost records, which ends its leadership.
    PartitionChange withReport(LogReport report) {
        if (report.nodeId() == before.leader()) {
            return report.log().hasLostEnd() && rules.supports(FeatureLevel.MISSING_LOGS)
                    ? withoutUnclean(report.nodeId())
                    : this;
        }
        if (replicas.contains(report.nodeId())) {
            comparison().add(report);
        }
        return this;
    }

    /// Stops waiting for the replicas that have not reported their logs.
    PartitionChange withoutAbsentReplicas() {
        comparison().endWait();
        return this;
    }

    PartitionId partition() {
        return partition;
    }

    /// Sets the ISR. Bumps the partition epoch even if the ISR is unchanged, which invalidates any
    /// in-flight proposal from the previous epoch.
    PartitionChange isr(List<Integer> members) {
        isr = members;
        isIsrConfirmed = true;
        bumpPartitionEpoch = true;
        return this;
    }

    /// Removes a node whose log is intact from the ISR.
    PartitionChange without(int nodeId) {
        isr = minus(isr, nodeId);
        bumpLeaderEpoch |= before.leader() == nodeId;
        return this;
    }

    /// Removes a node that may have lost the end of its log from the ISR and the ELR.
    PartitionChange withoutUnclean(int nodeId) {
        excludedFromElr.add(nodeId);
        if (comparison != null) {
            comparison.removeReport(nodeId);
            comparison.synced().remove(nodeId);
        }
        return without(nodeId);
    }

    /// Like [#withoutUnclean], for a node that had synced all records that it has acknowledged.
    PartitionChange withoutSynced(int nodeId) {
        withoutUnclean(nodeId);
        if (comparesLogs() && before.hasCommittedRecordsOn(nodeId)) {
            comparison().addSynced(nodeId);
        }
        return this;
    }

    /// Removes a node that has lost its whole log. If it is the only replica, it remains the last
    /// known leader, because no better candidate can appear. Replicas that are being added do not
    /// count.
    PartitionChange withoutLostLog(int nodeId) {
        boolean isOnlyOriginal =
                !rules.countsAddingReplicas() && before.originalReplicas().equals(List.of(nodeId));
        if (replicas.size() > 1 && !isOnlyOriginal) {
            lastLeader = minus(lastLeader, nodeId);
            leader = leader == nodeId ? NO_LEADER : leader;
            lostLogNode = nodeId;
        }
        return withoutUnclean(nodeId);
    }

    /// Gives the place of a last known leader that has no records to another replica, whose copy it
    /// would make truncate. The partition then waits for that replica, or for an unclean election.
    PartitionChange withoutLastKnownLeader(int nodeId) {
        if (leader == NO_LEADER && lastLeader.contains(nodeId) && replicas.size() > 1) {
            lastLeader = List.of(nextBestCopy(nodeId));
        }
        return this;
    }

    /// The original replicas take turns, so that each is asked if several have lost their logs. An
    /// unregistered node comes last, because it returns only after a recovery.
    private int nextBestCopy(int lost) {
        var eligible = minus(elr, lost);
        if (!eligible.isEmpty()) {
            return eligible.getFirst();
        }
        var original = new ArrayList<>(before.originalReplicas());
        Collections.rotate(original, -original.indexOf(lost) - 1);
        var receivers = adding.stream().sorted(Comparator.comparing(id -> !rules.eligible(id)));
        var others = Stream.concat(original.stream(), receivers).filter(id -> id != lost).toList();
        return others.stream()
                .filter(rules.nodes()::containsKey)
                .findFirst()
                .orElse(others.getFirst());
    }

    /// Removes a node whose log is currently unusable, so that another eligible replica leads. If
    /// there is none, a failed leader continues in a new epoch, and its remaining log is
    /// authoritative.
    ///
    /// @param recordsLost true if the end of the log may be lost. This bumps the leader epoch;
    ///   otherwise the leader would keep adding the node back to the ISR based on its earlier
    ///   acknowledgements
    PartitionChange withoutFailed(int nodeId, boolean recordsLost) {
        failedNode = nodeId;
        bumpLeaderEpoch |= recordsLost;
        return recordsLost ? withoutUnclean(nodeId) : without(nodeId);
    }

    /// Bumps the leader epoch, so that the leader discards the progress that followers have
    /// reported.
    PartitionChange withNewLeaderEpoch() {
        bumpLeaderEpoch = true;
        return this;
    }

    /// Elects `nodeId` if it is in the ISR and no other member is less impaired.
    public PartitionChange withPreferredLeader(int nodeId) {
        preferred = nodeId;
        return this;
    }

    /// Allows any live replica to be elected if there is no clean candidate. If logs are compared,
    /// the election takes place when the live replicas have reported theirs.
    public PartitionChange allowUncleanElection() {
        isUncleanRequested = true;
        return this;
    }

    public PartitionChange reassign(
            List<Integer> allReplicas, List<Integer> newAdding, List<Integer> newRemoving) {
        replicas = allReplicas;
        adding = newAdding;
        removing = newRemoving;
        isr = intersect(isr, allReplicas);
        return this;
    }

    /// Returns the next state, or the original instance if nothing changes.
    public PartitionImage build() {
        removeIneligibleFromIsr();
        maybeCompleteReassignment();
        updateElr();
        if (comparison != null && (bumpLeaderEpoch || !replicas.containsAll(before.replicas()))) {
            comparison.removeReports(); // They belong to one leader epoch.
        }
        var result = elect();
        apply(result);
        int newLeader = result.leader();
        check(
                newLeader == NO_LEADER || isr.contains(newLeader),
                "leader %s is not in the ISR",
                newLeader);
        if (Invariant.TEST_CHECKS) {
            check(isr.stream().allMatch(rules::live), "the ISR %s has a fenced node", isr);
        }
        removeImpairedFromIsr(newLeader);
        lastLeader = newLeader == NO_LEADER ? lastKnownLeader() : List.of();
        var newComparison =
                result instanceof Election.None none ? none.comparison() : remainingCandidates();
        if (newLeader == before.leader()
                && !bumpLeaderEpoch
                && Objects.equals(newComparison, before.comparison())
                && !bumpPartitionEpoch
                && isUnchanged()) {
            return before;
        }
        boolean replicaRemoved = !replicas.containsAll(before.replicas());
        boolean isNewLeaderEpoch =
                newLeader != before.leader() || bumpLeaderEpoch || replicaRemoved;
        int leaderEpoch = before.leaderEpoch() + (isNewLeaderEpoch ? 1 : 0);
        if (rules.supports(FeatureLevel.LASTING_FOREIGN_EPOCHS)) {
            leaderEpoch = ForeignEpochs.leaderEpochContinuing(before, leaderEpoch);
        }
        return new PartitionImage(
                newLeader,
                leaderEpoch,
                before.partitionEpoch() + 1,
                replicas,
                isr.equals(replicas) ? replicas : List.copyOf(isr),
                List.copyOf(elr),
                List.copyOf(lastLeader),
                List.copyOf(adding),
                List.copyOf(removing),
                newComparison,
                possibleLoss,
                removalsIn(leaderEpoch));
    }

    private Map<Integer, Integer> removalsIn(int leaderEpoch) {
        if (replicas.equals(before.replicas()) || !rules.supports(FeatureLevel.REPLICA_REMOVALS)) {
            return before.removals();
        }
        var removals = new HashMap<>(before.removals());
        before.replicas().forEach(id -> removals.put(id, leaderEpoch));
        replicas.forEach(removals::remove);
        return Map.copyOf(removals);
    }

    /// Returns the replicas outside the ISR whose logs are compared if the leader fails.
    private @Nullable LogComparison remainingCandidates() {
        if (comparison == null || !comparesLogs()) {
            return null;
        }
        comparison.lastInSync().removeAll(isr);
        if (isr.size() >= effectiveMinIsr()) {
            comparison.lastInSync().retainAll(List.copyOf(comparison.synced()));
        }
        return comparison.lastInSync().isEmpty()
                ? null
                : LogComparison.of(comparison.lastInSync(), comparison.synced());
    }

    private boolean isUnchanged() {
        return replicas.equals(before.replicas())
                && isr.equals(before.isr())
                && elr.equals(before.elr())
                && lastLeader.equals(before.lastKnownElr())
                && adding.equals(before.addingReplicas())
                && removing.equals(before.removingReplicas());
    }

    /// Removes fenced nodes from the ISR. A node in controlled shutdown stays only if the ISR has
    /// no eligible node.
    private void removeIneligibleFromIsr() {
        var remaining = new ArrayList<Integer>(isr.size());
        for (int id : isr) {
            if (rules.eligible(id)) {
                remaining.add(id);
            }
        }
        if (!remaining.isEmpty() && remaining.size() < isr.size()) {
            isr = remaining;
        } else if (remaining.isEmpty()) {
            isr = isr.stream().filter(rules::live).toList();
        }
    }

    /// Completes the reassignment once all adding replicas are in the ISR, and enough target
    /// replicas are in it for the high watermark to advance.
    private void maybeCompleteReassignment() {
        if ((adding.isEmpty() && removing.isEmpty()) || !isr.containsAll(adding)) {
            return;
        }
        var target = new ArrayList<>(replicas);
        target.removeAll(removing);
        var remaining = intersect(isr, target);
        if (remaining.size()
                >= Math.min(rules.minIsr(replicas.size() - adding.size()), target.size())) {
            replicas = List.copyOf(target);
            isr = remaining;
            adding = List.of();
            removing = List.of();
        }
    }

    /// Updates the ELR. While the ISR is smaller than `min.insync.replicas`, the high watermark
    /// does not advance, so replicas that leave the ISR still have all committed records. Once the
    /// ISR is large enough, only its members are known to have them, and the synced replicas until
    /// the leader has confirmed it.
    private void updateElr() {
        if (isr.size() >= effectiveMinIsr()) {
            elr = List.of();
            var synced =
                    comparison == null || isIsrConfirmed
                            ? List.<Integer>of()
                            : intersect(List.copyOf(comparison.synced()), replicas);
            comparison = synced.isEmpty() ? null : ComparisonEdit.ofSynced(synced);
            return;
        }
        var eligible = new ArrayList<Integer>();
        for (int id : replicas) {
            boolean wasInIsrOrElr = before.elr().contains(id) || before.isr().contains(id);
            if (wasInIsrOrElr && !isr.contains(id) && !excludedFromElr.contains(id)) {
                eligible.add(id);
            } else if (wasInIsrOrElr && !isr.contains(id) && comparesLogs()) {
                comparison().lastInSync().add(id);
            }
        }
        elr = eligible;
        if (comparison != null) {
            comparison.lastInSync().removeIf(id -> id == lostLogNode || !replicas.contains(id));
        }
    }

    private int effectiveMinIsr() {
        int uncounted = rules.countsAddingReplicas() ? 0 : adding.size();
        return Math.min(rules.minIsr(replicas.size() - adding.size()), replicas.size() - uncounted);
    }

    private Election.Result elect() {
        var election =
                new Election(
                        before,
                        rules,
                        health,
                        isInternal,
                        replicas,
                        effectiveMinIsr(),
                        preferred,
                        failedNode);
        var inSync = election.withinIsr(isr);
        if (inSync != null) {
            return inSync;
        }
        isr = List.of(); // Only followers in controlled shutdown can remain.
        updateElr();
        boolean isRequested =
                isUncleanRequested || (comparison != null && comparison.isRequested());
        return election.outsideIsr(
                elr, lastKnownLeader(), comparesLogs() ? comparison() : null, isRequested);
    }

    private void apply(Election.Result result) {
        switch (result) {
            case Election.Kept _, Election.InSync _ -> {}
            case Election.Eligible _, Election.LastKnown _ -> restartIsr(result.leader(), elr);
            case Election.Unclean(int elected) -> restartIsr(elected, List.of());
            case Election.ByLog(int elected, var successors, var synced, var loss) -> {
                restartIsr(elected, successors);
                comparison = ComparisonEdit.ofSynced(synced);
                possibleLoss = loss;
            }
            case Election.None none -> elr = none.elr();
        }
    }

    private void restartIsr(int onlyMember, List<Integer> eligible) {
        isr = List.of(onlyMember);
        elr = isr.size() >= effectiveMinIsr() ? List.of() : minus(eligible, onlyMember);
    }

    /// Removes the followers that would delay every write, the most impaired first, as long as the
    /// ISR keeps `min.insync.replicas` members.
    private void removeImpairedFromIsr(int newLeader) {
        while (isr.size() > effectiveMinIsr()) {
            int worst = NO_LEADER;
            for (int id : isr) {
                if (health.isExcludedFromIsr(id, newLeader, isr.size() - 1)
                        && health.severity(id) > health.severity(worst)) {
                    worst = id;
                }
            }
            if (worst == NO_LEADER) {
                return;
            }
            isr = minus(isr, worst);
        }
    }

    /// Returns the last known leader, unless it has lost its whole log or is no longer a replica.
    private List<Integer> lastKnownLeader() {
        return intersect(leader == NO_LEADER ? lastLeader : List.of(leader), replicas);
    }

    private static List<Integer> minus(List<Integer> ids, int removedId) {
        if (!ids.contains(removedId)) {
            return ids;
        }
        // A loop is faster than a stream, and this runs for every partition of a fenced node.
        var remaining = new ArrayList<Integer>(ids.size());
        for (int id : ids) {
            if (id != removedId) {
                remaining.add(id);
            }
        }
        return remaining;
    }

    private static List<Integer> intersect(List<Integer> ids, List<Integer> allowed) {
        return allowed.containsAll(ids) ? ids : ids.stream().filter(allowed::contains).toList();
    }
}
