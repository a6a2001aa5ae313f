package io.moldau.quorum;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.FaultyNetwork.LinkState;
import io.moldau.quorum.ReplicaSampler.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The steps of one seed. Each round injects a few faults and changes, which add up, and then heals
/// a bare majority and finally everything. Only [LivenessCheck] requires anything to happen in
/// time.
final class RandomSchedule {
    private static final int ROUNDS = 6;

    /// Enough for an election after the longest election timeout.
    private static final Duration ELECTION_WAIT = Duration.ofMillis(1_300);

    private static final Duration COMMIT_WAIT = Duration.ofMillis(200);

    private final FaultyCluster cluster;
    private final Random random;
    private final RandomFaults faults;
    private final RandomMemberChanges changes;
    private final LivenessCheck liveness;
    private final List<Consumer<Incarnation>> steps = new ArrayList<>();

    private RandomSchedule(FaultyCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        faults = new RandomFaults(cluster, random);
        changes = new RandomMemberChanges(cluster, random, faults);
        liveness = new LivenessCheck(cluster);
        addStep(10, changes::change);
        addStep(3, this::loseLeader);
        addStep(2, this::loseFollower);
        addStep(1, _ -> split());
        addStep(2, this::breakOneWay);
        addStep(2, this::loseUnsyncedWrites);
        addStep(2, this::repeatAppend);
        addStep(2, this::purgeBehindFollower);
        addStep(2, this::interruptElection);
        addStep(1, this::forceElection);
        addStep(2, this::transferLeadership);
        addStep(1, _ -> repair());
        addStep(1, _ -> returnRemovedNode());
    }

    private void addStep(int weight, Consumer<Incarnation> stepWithLeader) {
        steps.addAll(Collections.nCopies(weight, stepWithLeader));
    }

    /// @param hasTime false ends the seed after the current round
    static void run(long seed, Path dir, RunReport report, BooleanSupplier hasTime) {
        // The first values of a Random hardly differ between consecutive seeds.
        var random = new Random(new SplittableRandom(seed).nextLong());
        int voters = List.of(1, 2, 3, 3, 3, 4, 5).get(random.nextInt(7));
        int snapshotThreshold = List.of(4, 16, 64, 20_000).get(random.nextInt(4));
        report.step(
                "start %s voters, with a snapshot every %s entries"
                        .formatted(voters, snapshotThreshold));
        try (var cluster = new FaultyCluster(dir, voters, snapshotThreshold, report)) {
            new RandomSchedule(cluster, random).run(hasTime);
        }
    }

    private void run(BooleanSupplier hasTime) {
        start();
        for (int round = 0; round < ROUNDS && hasTime.getAsBoolean(); round++) {
            if (random.nextInt(5) == 0) {
                changeVotersBehindFollower();
            } else {
                takeRandomSteps();
            }
            faults.cancelTimedFault();
            if (random.nextInt(4) > 0) {
                liveness.expectCommitOfBareMajority(preference(), faults.cut());
            }
            liveness.healAndExpect(cluster.workload::append);
            discardRemovedNodes();
        }
        liveness.expectConvergence();
        liveness.expectLastCommitEverywhere();
    }

    private void takeRandomSteps() {
        if (random.nextInt(3) == 0) {
            take(this::loseFollower);
        }
        if (random.nextBoolean()) {
            take(changes::change);
        }
        for (int left = random.nextInt(5); left > 0; left--) {
            take(faults.oneOf(steps));
        }
    }

    /// Independent steps rarely leave a voter that knows none of the others in a majority.
    private void changeVotersBehindFollower() {
        take(this::loseFollower);
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            take(changes::addOrReplaceVoter);
        }
    }

    private void take(Consumer<Incarnation> step) {
        awaitLeader().ifPresentOrElse(step, this::repair);
    }

    private void start() {
        cluster.bootstrap();
        if (random.nextBoolean()) {
            var newest = new RaiseFeatureLevel(TestCluster.CLUSTER, FeatureLevel.NEWEST);
            liveness.healAndExpect(node -> node.quorum().submit(newest));
        }
        liveness.healAndExpect(cluster.workload::prepare);
        liveness.healAndExpect(cluster.offsets::prepare);
        cluster.startClients();
        for (int left = random.nextInt(cluster.ids().size() < 5 ? 3 : 2); left > 0; left--) {
            awaitLeader().ifPresent(changes::addObserver);
        }
    }

    private Optional<Incarnation> awaitLeader() {
        cluster.waitFor(ELECTION_WAIT, () -> cluster.leader().isPresent());
        return cluster.leader();
    }

    /// Returns the order in which nodes join a bare majority. The nodes that have missed the most
    /// and the newest members know the least about each other, so they often come first.
    private List<Integer> preference() {
        var order = faults.shuffled(cluster.ids());
        if (random.nextBoolean()) {
            order.sort(Comparator.reverseOrder());
        }
        if (random.nextInt(4) > 0) {
            var committed = cluster.invariants.membership();
            var upToDate =
                    cluster.running().stream()
                            .filter(node -> node.membership().equals(committed))
                            .map(Incarnation::id)
                            .collect(Collectors.toSet());
            order.sort(Comparator.comparing(upToDate::contains));
        }
        return order;
    }

    private int anyNode() {
        return faults.oneOf(cluster.invariants.membership().members());
    }

    private List<Integer> someNodes() {
        return cluster.ids().stream().filter(_ -> random.nextBoolean()).toList();
    }

    /// Returns false if the appends take long.
    private boolean append(Incarnation node, int count) {
        var appends = IntStream.range(0, count).mapToObj(_ -> cluster.workload.append(node));
        var all = CompletableFuture.allOf(appends.toArray(CompletableFuture[]::new));
        return cluster.waitFor(COMMIT_WAIT, all::isDone);
    }

    /// A leader that is cut off keeps entries that it cannot commit.
    private void loseLeader(Incarnation leader) {
        int id = leader.id();
        faults.inject(random.nextInt(3) > 0 ? faults.partition(List.of(id)) : faults.crash(id));
        var _ = cluster.workload.append(leader);
        if (random.nextInt(4) > 0) {
            forceElection(leader);
        }
    }

    private void loseFollower(Incarnation leader) {
        faults.shuffled(leader.membership().members()).stream()
                .filter(id -> id != leader.id())
                .findFirst()
                .map(id -> random.nextBoolean() ? faults.partition(List.of(id)) : faults.crash(id))
                .ifPresent(faults::inject);
    }

    private void split() {
        faults.inject(faults.partition(someNodes()));
    }

    private void breakOneWay(Incarnation leader) {
        int from = random.nextBoolean() ? leader.id() : anyNode();
        faults.inject(faults.oneWay(from, someNodes(), faults.oneOf(List.of(LinkState.values()))));
        append(leader, 2);
    }

    private void loseUnsyncedWrites(Incarnation leader) {
        var victims = random.nextInt(4) == 0 ? cluster.ids() : someNodes();
        cluster.report.step("hold the log syncs of " + victims);
        victims.forEach(id -> cluster.node(id).disk.holdLog());
        append(leader, 1 + random.nextInt(20));
        victims.forEach(id -> faults.inject(faults.crash(id)));
        victims.forEach(id -> cluster.node(id).disk.release());
        victims.forEach(cluster::restart);
    }

    /// An append arrives again after later entries, and the follower then crashes.
    private void repeatAppend(Incarnation leader) {
        int follower = anyNode();
        faults.inject(faults.oneWay(leader.id(), List.of(follower), LinkState.OVERTAKING));
        append(leader, 1);
        if (random.nextBoolean()) {
            changes.change(leader);
        }
        long index = leader.quorum().appliedIndex();
        cluster.node(follower)
                .running()
                .ifPresent(node ->
                        cluster.waitFor(COMMIT_WAIT, () -> node.quorum().appliedIndex() >= index));
        faults.inject(faults.oneWay(leader.id(), List.of(follower), LinkState.OPEN));
        append(leader, 1);
        if (random.nextBoolean()) {
            faults.inject(faults.crash(follower));
            cluster.restart(follower);
        }
    }

    /// A new term closes a segment, and a snapshot then lets the leader purge it.
    private void purgeBehindFollower(Incarnation leader) {
        if (random.nextBoolean()) {
            loseFollower(leader);
        }
        append(leader, 4);
        transferLeadership(leader);
        var next = cluster.leader().orElse(leader);
        boolean commits = true;
        for (int i = 0; i < 8 && commits; i++) {
            commits = append(next, 1);
        }
    }

    /// Elects a node, and injects a fault at the membership entry with which its term begins. If
    /// the node has an uncommitted change, its log then has two uncommitted memberships.
    private void interruptElection(Incarnation leader) {
        var candidate = random.nextBoolean() ? leader : candidate(leader).orElse(leader);
        var fault =
                random.nextBoolean()
                        ? faults.partition(List.of(candidate.id()))
                        : faults.between(candidate.id(), anyNode());
        if (candidate.equals(leader)) {
            faults.inject(faults.partition(List.of(leader.id())));
            changes.change(leader);
            leader.crash(false);
        }
        // The other nodes can respond, but cannot request votes.
        int id = candidate.id();
        cluster.report.step("let only node %s open connections".formatted(id));
        cluster.network.set(cluster.ids(), cluster.ids(), LinkState.RESET);
        cluster.ids().forEach(to -> cluster.network.set(id, to, LinkState.OPEN));
        cluster.restart(id);
        cluster.node(id)
                .running()
                .ifPresent(node -> {
                    var isInjected = faults.injectAt(node, _ -> true, fault);
                    var _ = node.quorum().forceElection(leader.id());
                    cluster.waitFor(ELECTION_WAIT, isInjected::get);
                });
        var others = cluster.ids().stream().filter(other -> other != id).toList();
        cluster.report.step("heal the links between " + others);
        cluster.network.set(others, others, LinkState.OPEN);
    }

    /// Returns another voter, usually the one with the longest log.
    private Optional<Incarnation> candidate(Incarnation leader) {
        var voters = leader.membership().voters();
        var candidates =
                faults.shuffled(cluster.running()).stream()
                        .filter(node -> node.id() != leader.id() && voters.contains(node.id()))
                        .filter(node -> !cluster.invariants.wasRemoved(node.id()));
        return random.nextInt(4) == 0
                ? candidates.findFirst()
                : candidates.max(
                        Comparator.comparing(
                                node -> node.sample().map(Sample::lastIndex).orElse(-1L)));
    }

    private void forceElection(Incarnation leader) {
        candidate(leader)
                .ifPresent(node -> {
                    cluster.report.step("force an election on node " + node.id());
                    var _ = node.quorum().forceElection(leader.id());
                    cluster.waitFor(COMMIT_WAIT, node.quorum()::isLeader);
                });
    }

    private void transferLeadership(Incarnation leader) {
        cluster.report.step("transfer the leadership of node " + leader.id());
        cluster.waitFor(COMMIT_WAIT, leader.quorum().transferLeadership()::isDone);
        awaitLeader();
    }

    private void repair() {
        if (random.nextBoolean()) {
            cluster.report.step("heal all links");
            cluster.network.heal();
        } else {
            cluster.invariants.membership().members().forEach(cluster::restart);
        }
    }

    private List<Integer> removedNodes() {
        return cluster.ids().stream().filter(cluster.invariants::wasRemoved).toList();
    }

    private void returnRemovedNode() {
        for (int id : removedNodes()) {
            cluster.node(id).running().ifPresent(node -> node.crash(false));
            cluster.network.set(List.of(id), cluster.ids(), LinkState.OPEN);
            cluster.restart(id);
        }
    }

    /// Keeps one, which returns in some rounds.
    private void discardRemovedNodes() {
        faults.shuffled(removedNodes()).stream().skip(1).forEach(cluster::discard);
        if (random.nextInt(3) == 0) {
            returnRemovedNode();
        }
    }
}
