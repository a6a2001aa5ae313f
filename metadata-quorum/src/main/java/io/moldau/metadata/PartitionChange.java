package io.moldau.metadata;

import static io.moldau.env.Invariant.check;
import static io.moldau.metadata.PartitionImage.NO_LEADER;

import io.moldau.metadata.placement.LeaderChoice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Computes the next state of one partition, like Kafka's `PartitionChangeBuilder`. The caller
/// first specifies the changes; [#done()] then completes a reassignment that has reached its
/// target, elects the leader and updates the ELR.
///
/// The result always satisfies these invariants: the ISR is a subset of the replicas and contains
/// no fenced node; the leader, if any, is unfenced and in the ISR; the ISR and the ELR are
/// disjoint.
///
/// See KIP-966 (eligible leader replicas) and KIP-455 (reassignment).
final class PartitionChange {
    private final PartitionImage before;
    private final PartitionRules rules;
    private final Set<Integer> notEligible = new HashSet<>();
    private List<Integer> replicas;
    private List<Integer> isr;
    private List<Integer> adding;
    private List<Integer> removing;
    private List<Integer> elr;
    private List<Integer> lastLeader;
    private int leader;
    private int preferred = NO_LEADER;
    private int failed = NO_LEADER;
    private boolean unclean;
    private boolean newEpoch;
    private boolean renewed;

    PartitionChange(PartitionImage before, PartitionRules rules) {
        this.before = before;
        this.rules = rules;
        this.unclean = rules.uncleanElections();
        replicas = before.replicas();
        isr = before.isr();
        adding = before.addingReplicas();
        removing = before.removingReplicas();
        elr = before.elr();
        lastLeader = before.lastKnownElr();
        leader = before.leader();
    }

    /// Sets the ISR. Bumps the partition epoch even if the ISR is unchanged, which invalidates any
    /// in-flight proposal from the previous epoch.
    PartitionChange isr(List<Integer> members) {
        isr = members;
        renewed = true;
        return this;
    }

    /// Removes a node whose log is intact from the ISR.
    PartitionChange without(int nodeId) {
        isr = minus(isr, nodeId);
        newEpoch |= before.leader() == nodeId;
        return this;
    }

    /// Removes a node that may have lost the end of its log from the ISR and the ELR.
    PartitionChange withoutUnclean(int nodeId) {
        notEligible.add(nodeId);
        return without(nodeId);
    }

    /// Removes a node that has lost its whole log. If it is the only replica, it remains the last
    /// known leader, because no better candidate can appear.
    PartitionChange withoutLost(int nodeId) {
        if (replicas.size() > 1) {
            lastLeader = minus(lastLeader, nodeId);
            leader = leader == nodeId ? NO_LEADER : leader;
        }
        return withoutUnclean(nodeId);
    }

    /// Removes a node whose log is currently unusable, so that another eligible replica leads. If
    /// there is none, a failed leader continues in a new epoch, and its remaining log is
    /// authoritative.
    ///
    /// @param lost true if the end of the log may be lost. This bumps the leader epoch; otherwise
    ///     the leader would keep adding the node back to the ISR based on its earlier
    ///     acknowledgements
    PartitionChange withoutFailed(int nodeId, boolean lost) {
        failed = nodeId;
        newEpoch |= lost;
        return lost ? withoutUnclean(nodeId) : without(nodeId);
    }

    /// Bumps the leader epoch, so that the leader discards the progress that followers have
    /// reported.
    PartitionChange inNewEpoch() {
        newEpoch = true;
        return this;
    }

    /// Elects `nodeId` if it is in the ISR.
    PartitionChange preferring(int nodeId) {
        preferred = nodeId;
        return this;
    }

    /// Allows any live replica to be elected if there is no clean candidate.
    PartitionChange uncleanly() {
        unclean = true;
        return this;
    }

    PartitionChange reassign(
            List<Integer> all, List<Integer> nowAdding, List<Integer> nowRemoving) {
        replicas = all;
        adding = nowAdding;
        removing = nowRemoving;
        isr = within(isr, all);
        return this;
    }

    /// Returns the next state, or the original instance if nothing changes.
    PartitionImage done() {
        leaveToOthers();
        endReassignment();
        keepEligible();
        int chosen = choose();
        check(chosen == NO_LEADER || isr.contains(chosen), "leader %s is not in the ISR", chosen);
        lastLeader = chosen == NO_LEADER ? last() : List.of();
        if (chosen == before.leader() && !newEpoch && !renewed && sameAsBefore()) {
            return before;
        }
        boolean replicaLeft = !replicas.containsAll(before.replicas());
        boolean fresh = chosen != before.leader() || newEpoch || replicaLeft;
        return new PartitionImage(
                chosen,
                before.leaderEpoch() + (fresh ? 1 : 0),
                before.partitionEpoch() + 1,
                replicas,
                isr.equals(replicas) ? replicas : List.copyOf(isr),
                List.copyOf(elr),
                List.copyOf(lastLeader),
                List.copyOf(adding),
                List.copyOf(removing));
    }

    private boolean sameAsBefore() {
        return replicas.equals(before.replicas())
                && isr.equals(before.isr())
                && elr.equals(before.elr())
                && lastLeader.equals(before.lastKnownElr())
                && adding.equals(before.addingReplicas())
                && removing.equals(before.removingReplicas());
    }

    /// Removes fenced nodes from the ISR. A node in controlled shutdown stays only if the ISR has
    /// no eligible node.
    private void leaveToOthers() {
        var staying = new ArrayList<Integer>(isr.size());
        for (int id : isr) {
            if (rules.eligible(id)) {
                staying.add(id);
            }
        }
        if (!staying.isEmpty() && staying.size() < isr.size()) {
            isr = staying;
        } else if (staying.isEmpty()) {
            isr = isr.stream().filter(rules::live).toList();
        }
    }

    /// Completes the reassignment once all adding replicas are in the ISR, and enough target
    /// replicas are in it for the high watermark to advance.
    private void endReassignment() {
        if ((adding.isEmpty() && removing.isEmpty()) || !isr.containsAll(adding)) {
            return;
        }
        var target = new ArrayList<>(replicas);
        target.removeAll(removing);
        var staying = within(isr, target);
        if (staying.size() >= Math.min(rules.minIsr(), target.size())) {
            replicas = List.copyOf(target);
            isr = staying;
            adding = List.of();
            removing = List.of();
        }
    }

    /// Updates the ELR. While the ISR is smaller than `min.insync.replicas`, the high watermark
    /// does not advance, so replicas that leave the ISR still have all committed records. Once the
    /// ISR is large enough, only its members are known to have them.
    private void keepEligible() {
        if (isr.size() >= Math.min(rules.minIsr(), replicas.size())) {
            elr = List.of();
            return;
        }
        var eligible = new ArrayList<Integer>();
        for (int id : replicas) {
            boolean was = before.elr().contains(id) || before.isr().contains(id);
            if (was && !isr.contains(id) && !notEligible.contains(id)) {
                eligible.add(id);
            }
        }
        elr = eligible;
    }

    private int choose() {
        if (preferred != NO_LEADER && isr.contains(preferred) && mayLead(preferred)) {
            return preferred;
        }
        if (isr.contains(before.leader()) && rules.live(before.leader())) {
            return before.leader();
        }
        var inSync = LeaderChoice.leader(replicas, isr, this::mayLead);
        if (inSync.isPresent()) {
            return inSync.getAsInt();
        }
        isr = List.of(); // Only followers in controlled shutdown can remain.
        keepEligible();
        var eligible = LeaderChoice.leader(replicas, elr, this::mayLead);
        if (eligible.isPresent()) {
            return startingWith(eligible.getAsInt());
        }
        var last = last();
        if (elr.isEmpty() && !last.isEmpty() && mayLead(last.getFirst())) {
            return startingWith(last.getFirst());
        }
        var any = LeaderChoice.leader(replicas, replicas, this::mayLead);
        if (unclean && any.isPresent()) {
            elr = List.of(); // Unclean election: its log becomes authoritative.
            return startingWith(any.getAsInt());
        }
        boolean nobodyHasMore = elr.isEmpty() || elr.contains(failed);
        return failed == before.leader() && rules.live(failed) && nobodyHasMore
                ? startingWith(failed)
                : NO_LEADER;
    }

    private boolean mayLead(int nodeId) {
        return nodeId != failed && rules.eligible(nodeId);
    }

    private int startingWith(int nodeId) {
        isr = List.of(nodeId);
        elr =
                isr.size() >= Math.min(rules.minIsr(), replicas.size())
                        ? List.of()
                        : minus(elr, nodeId);
        return nodeId;
    }

    /// Returns the last known leader, unless it has lost its whole log or is no longer a replica.
    private List<Integer> last() {
        return within(leader == NO_LEADER ? lastLeader : List.of(leader), replicas);
    }

    private static List<Integer> minus(List<Integer> ids, int gone) {
        return ids.contains(gone) ? ids.stream().filter(id -> id != gone).toList() : ids;
    }

    private static List<Integer> within(List<Integer> ids, List<Integer> allowed) {
        return allowed.containsAll(ids) ? ids : ids.stream().filter(allowed::contains).toList();
    }
}
