package io.moldau.quorum;

import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.FaultyNetwork.LinkState;
import io.moldau.quorum.RunReport.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Checks that the quorum commits whenever Raft guarantees it.
final class LivenessCheck {
    private static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("moldau.quorum.random.liveness.seconds", 120));

    /// Repeats an operation on a node until it has succeeded there.
    private static final class Attempts {
        private final Function<Incarnation, CompletableFuture<?>> operation;
        private final Map<Incarnation, CompletableFuture<?>> latest = new HashMap<>();

        Attempts(Function<Incarnation, CompletableFuture<?>> operation) {
            this.operation = operation;
        }

        boolean hasSucceededOn(CrashableNode node) {
            return node.running().filter(this::hasSucceededOn).isPresent();
        }

        private boolean hasSucceededOn(Incarnation node) {
            var attempt = latest.get(node);
            if (attempt == null || attempt.isCompletedExceptionally()) {
                latest.put(node, operation.apply(node));
                return false;
            }
            return attempt.state() == CompletableFuture.State.SUCCESS;
        }
    }

    private final FaultyCluster cluster;

    LivenessCheck(FaultyCluster cluster) {
        this.cluster = cluster;
    }

    /// Cuts all links, connects the fewest nodes that must be able to commit, and expects a commit.
    ///
    /// These are a majority of the committed membership, and a majority of each later membership
    /// that one of them has: a node with such an entry may have the longest log, so that only it
    /// can be elected, and it needs the votes of that membership. A joint membership needs a
    /// majority of both halves. A change that was requested earlier can still add memberships, and
    /// thus nodes.
    ///
    /// @param preference all nodes, of which the first that are needed are connected
    void expectCommitOfBareMajority(List<Integer> preference, LinkState cut) {
        cluster.network.set(cluster.ids(), cluster.ids(), cut);
        cluster.checkInvariants();
        var committed = cluster.invariants.membership();
        cluster.report.step("cut all links (%s); committed are %s".formatted(cut, committed));
        var connected = new ArrayList<Integer>();
        connectMajority(committed, preference, connected);
        var reads = new Attempts(cluster.workload::read);
        expect(
                "the bare majority commits nothing",
                () -> {
                    for (int id : List.copyOf(connected)) {
                        cluster.restart(id);
                        for (var later : membershipsAfter(committed.index(), id)) {
                            connectMajority(later, preference, connected);
                        }
                    }
                    return connected.stream().map(cluster::node).anyMatch(reads::hasSucceededOn);
                });
        cluster.report.count(Event.BARE_MAJORITIES);
    }

    private List<MembershipEntry> membershipsAfter(long index, int id) {
        var memberships = new ArrayList<MembershipEntry>();
        cluster.node(id)
                .running()
                .flatMap(Incarnation::sample)
                .ifPresent(sample -> {
                    memberships.addAll(sample.membershipsAfter(index));
                    if (sample.membership().index() > index) {
                        memberships.add(sample.membership()); // It may be that of a snapshot.
                    }
                });
        return memberships;
    }

    private void connectMajority(
            MembershipEntry membership, List<Integer> preference, List<Integer> connected) {
        for (var voters : membership.voterSets()) {
            for (int id : preference) {
                long count = voters.stream().filter(connected::contains).count();
                if (count <= voters.size() / 2 && voters.contains(id) && !connected.contains(id)) {
                    cluster.report.step(
                            "connect node %s for a majority of %s".formatted(id, voters));
                    cluster.network.set(List.of(id), connected, LinkState.OPEN);
                    connected.add(id);
                }
            }
        }
    }

    /// Ends all faults, and expects that `operation` succeeds on one node.
    void healAndExpect(Function<Incarnation, CompletableFuture<?>> operation) {
        heal();
        var attempts = new Attempts(operation);
        expect(
                "the healed cluster commits nothing",
                () -> {
                    restartAll();
                    return members().stream().anyMatch(attempts::hasSucceededOn);
                });
    }

    /// Ends all faults, and expects that every member catches up and has all acknowledged commands.
    void expectConvergence() {
        heal();
        var acknowledged = cluster.workload.acknowledged();
        var reads =
                new Attempts(node ->
                        cluster.workload
                                .read(node)
                                .thenRun(() ->
                                        cluster.workload.checkFinalState(node, acknowledged)));
        expect(
                "a member of the healed cluster does not catch up",
                () -> {
                    restartAll();
                    return members().stream().filter(reads::hasSucceededOn).count()
                            == members().size();
                });
        expect(
                "a member has stopped because it considered itself removed",
                () ->
                        members().stream()
                                .noneMatch(node -> cluster.stoppedAsRemoved().contains(node.id)));
    }

    /// Expects that a commit reaches every member, although none of them asks for it.
    void expectLastCommitEverywhere() {
        cluster.stopClients();
        healAndExpect(cluster.offsets::commit);
        var acknowledged = cluster.offsets.acknowledged();
        expect(
                "a member does not receive the last commit",
                () ->
                        members().stream()
                                .flatMap(node -> node.running().stream())
                                .allMatch(node -> OffsetWorkload.has(node, acknowledged)));
    }

    private void heal() {
        cluster.report.step("heal all links and start all nodes");
        cluster.network.heal();
    }

    private void restartAll() {
        cluster.ids().stream()
                .filter(id -> !cluster.invariants.wasRemoved(id))
                .forEach(cluster::restart);
    }

    private List<CrashableNode> members() {
        return cluster.invariants.membership().members().stream().map(cluster::node).toList();
    }

    private void expect(String otherwise, BooleanSupplier condition) {
        if (!cluster.waitFor(TIMEOUT, condition)) {
            cluster.report.fail("%s:\n%s".formatted(otherwise, cluster.describe()));
            cluster.report.throwIfFailed();
        }
    }
}
