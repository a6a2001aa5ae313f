package io.moldau.chaos.fault;

import io.moldau.chaos.run.QuorumMembers;
import io.moldau.chaos.run.QuorumViews;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Grows and shrinks the cluster, and replaces its nodes and voters, during network partitions.
/// Each fault ends with the run's original node ids, so the spare nodes run only during it.
public final class MemberFaultInjector {
    /// The number of nodes that the faults need besides those of the run.
    public static final int SPARE_NODES = 2;

    /// The value of `quorum.voter.replace.after.ms` that the nodes need for `voter-loss`.
    public static final Duration REPLACE_VOTER_AFTER = Duration.ofSeconds(8);

    private static final int REPLICAS = 3;
    private static final int VOTERS = 3;
    private static final Duration PRECONDITION_TIMEOUT = Duration.ofSeconds(20);

    private final ActiveFault fault;
    private final MemberChanges changes;
    private final QuorumMembers before;
    private final List<Integer> spares;
    private final int spare;

    /// The changes of one kind of fault.
    @FunctionalInterface
    interface Scenario {
        void run(MemberFaultInjector injector) throws IOException, InterruptedException;
    }

    private MemberFaultInjector(ActiveFault fault, MemberChanges changes, QuorumMembers before) {
        this.fault = fault;
        this.changes = changes;
        this.before = before;
        spares = fault.context().managedCluster().spareIds();
        spare = spares.get(fault.random().nextInt(spares.size()));
    }

    static FaultInjector of(Scenario scenario) {
        return fault -> {
            var context = fault.context();
            var cluster = context.managedCluster();
            DiskFaultInjector.awaitPreconditions(fault);
            var clusterId =
                    context.monitor()
                            .clusterId()
                            .orElseThrow(() -> new FaultSkippedException("no node responded"));
            try (var views = new QuorumViews(cluster, clusterId)) {
                var ids = cluster.ids();
                var before =
                        views.awaitAgreement(now -> isComplete(now, ids), PRECONDITION_TIMEOUT)
                                .orElseThrow(() ->
                                        new FaultSkippedException(
                                                "an earlier member change was not reverted"));
                var changes = new MemberChanges(fault, views);
                scenario.run(new MemberFaultInjector(fault, changes, before));
                changes.await("return to the original members", now -> isComplete(now, ids));
            }
        };
    }

    /// Returns true if each of these nodes, and no other, is a member once, and enough of them
    /// vote.
    public static boolean isComplete(QuorumMembers members, List<Integer> ids) {
        return members.ids().equals(ids) && members.voters().size() >= VOTERS;
    }

    /// Starts the fault on its target, or on another one of the candidates.
    private int startOnOneOf(List<Integer> candidates) {
        var targets = fault.context().resolveTarget(fault.planned().target(), fault.random());
        int id =
                candidates.stream()
                        .filter(targets::contains)
                        .findFirst()
                        .orElse(candidates.getLast());
        fault.start(ActiveFault.describeNodes(List.of(id)));
        return id;
    }

    /// With two more nodes, the controller raises the number of voters from three to five.
    void grow() throws IOException, InterruptedException {
        fault.start(ActiveFault.describeNodes(spares));
        changes.join(spares);
        fault.awaitDuration();
        for (int id : spares) {
            changes.remove(id);
        }
    }

    void shrink() throws IOException, InterruptedException {
        int id = startOnOneOf(before.ids());
        boolean needsSpare = before.ids().size() <= REPLICAS;
        if (needsSpare) {
            changes.join(List.of(spare));
        }
        changes.remove(id);
        fault.awaitDuration();
        changes.join(List.of(id));
        if (needsSpare) {
            changes.remove(spare);
        }
    }

    void replaceNode() throws IOException, InterruptedException {
        int id = startOnOneOf(before.ids());
        changes.join(List.of(spare));
        changes.replace(id, spare);
        fault.awaitDuration();
        changes.join(List.of(id));
        changes.remove(spare);
    }

    void replaceDisk() throws IOException, InterruptedException {
        changes.replaceDisk(startOnOneOf(before.ids()));
    }

    void swapVoter() throws IOException, InterruptedException {
        int id = startOnOneOf(before.voterIds());
        changes.join(List.of(spare));
        changes.promote(spare);
        changes.demote(id);
        fault.awaitDuration();
        changes.promote(id);
        changes.remove(spare);
    }

    void loseVoter() throws IOException, InterruptedException {
        int id = startOnOneOf(before.voterIds());
        boolean needsSpare = before.observers().isEmpty();
        if (needsSpare) {
            changes.join(List.of(spare));
        }
        changes.loseVoter(id);
        fault.awaitDuration();
        changes.rejoin(id);
        if (needsSpare) {
            changes.remove(spare);
        }
    }
}
