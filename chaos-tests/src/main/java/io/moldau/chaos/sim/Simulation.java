package io.moldau.chaos.sim;

import io.moldau.broker.logging.Logging;
import io.moldau.broker.logging.Threshold;
import io.moldau.chaos.sim.client.CompetingCommitter;
import io.moldau.chaos.sim.client.SimAdmin;
import io.moldau.chaos.sim.client.SimProducer;
import io.moldau.chaos.sim.client.SimReader;
import io.moldau.chaos.sim.client.SimTransactor;
import io.moldau.chaos.sim.client.TransactionDeadlines;
import io.moldau.chaos.sim.client.TransactionJudge;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.group.SimGroups;
import io.moldau.chaos.sim.judge.ReplicaView;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.env.Invariant;
import io.moldau.env.InvariantError;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs one seed in two phases. The first injects faults and checks safety; the second stops the
/// faults and checks liveness.
public final class Simulation {
    /// The time allowed for recovery. It covers the backoff for reopening a log after repeated disk
    /// errors, which is at most one minute.
    private static final long HEAL_MS = 150_000;

    private static final long STEP_MS = 250;
    private static final int FRAMES = 6;

    /// The production invariant that this thread's seed has violated. It is recorded here because
    /// the error may be swallowed before it reaches [#run].
    private static final ThreadLocal<InvariantError> BROKEN = new ThreadLocal<>();

    static {
        Invariant.whenBroken(BROKEN::set);
        // The failures that these loggers report are routine in a simulation.
        for (var quiet :
                List.of(
                        "log",
                        "broker.replica",
                        "broker.partition",
                        "broker.storage",
                        "broker.txn",
                        "broker.disk")) {
            Logging.setLevel("io.moldau." + quiet, Optional.of(Threshold.OFF));
        }
        Logging.setLevel("org.apache.kafka.clients", Optional.of(Threshold.OFF));
        Logging.setLevel("io.moldau.broker.group", Optional.of(Threshold.ERROR));
    }

    private final SimCluster cluster;
    private final SimGroups groups;
    private final Nemesis nemesis;
    private final SimAdmin admin;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimReader> readers = new ArrayList<>();
    private final List<SimTransactor> transactors = new ArrayList<>();
    private final TransactionJudge transactions;
    private final TransactionDeadlines deadlines;
    private final CompetingCommitter competitor;

    private Simulation(Mix mix, Rules rules, boolean tracing) {
        cluster = new SimCluster(mix, rules, tracing);
        groups = new SimGroups(cluster);
        admin = new SimAdmin(cluster);
        nemesis = new Nemesis(cluster, groups, admin);
        cluster.oracle().listen(nemesis::onImage);
        cluster.controller().start();
        for (int id = 0; id < mix.producers(); id++) {
            producers.add(new SimProducer(id, cluster));
        }
        transactions = new TransactionJudge(cluster);
        deadlines = new TransactionDeadlines(cluster);
        competitor = new CompetingCommitter(cluster);
        for (int id = 0; id < mix.transactors(); id++) {
            transactors.add(new SimTransactor(id, cluster, transactions, deadlines, competitor));
        }
        for (int id = 0; id < mix.readers(); id++) {
            readers.add(new SimReader(id, cluster));
        }
    }

    /// Runs one seed. Any exception or error after the setup, including `OutOfMemoryError`, is
    /// reported in the result.
    @SuppressWarnings("CatchingUnchecked") // Any throwable is a failure of the seed.
    public static Verdict run(Mix mix, Rules rules, boolean tracing) {
        BROKEN.remove();
        var simulation = new Simulation(mix, rules, tracing);
        String failure = null;
        try {
            simulation.play();
        } catch (Violation violation) {
            failure = violation.getMessage();
        } catch (RuntimeException | Error e) {
            failure = told(e);
        }
        var broken = BROKEN.get();
        return simulation.verdict(broken == null ? failure : told(broken));
    }

    private static String told(Throwable failure) {
        var frames = Arrays.stream(failure.getStackTrace()).limit(FRAMES).toList();
        return "%s at %s".formatted(failure, frames);
    }

    private Verdict verdict(String failure) {
        int leaderEpochs = 0;
        for (int number = 0; number < cluster.mix().logs(); number++) {
            leaderEpochs += cluster.partition(number).leaderEpoch() + 1;
        }
        return new Verdict(
                cluster.mix(),
                failure,
                cluster.timeline().hash(),
                cluster.timeline().events(),
                cluster.oracle().acknowledgedRecords(),
                groups.acknowledgedCommits(),
                groups.takeovers(),
                leaderEpochs,
                cluster.timeline().nowMs(),
                cluster.struck(),
                cluster.timeline().trace());
    }

    private void play() {
        var timeline = cluster.timeline();
        long chaosMs = cluster.mix().chaosMs();
        timeline.runUntil(chaosMs);
        nemesis.heal();
        groups.heal();
        deadlines.onHealed();
        timeline.note(11, 0, 0, 0, () -> "healed");
        timeline.runUntil(chaosMs + STEP_MS);
        producers.forEach(SimProducer::stop);
        transactors.forEach(SimTransactor::stop);
        competitor.stop();
        String unfinished = "";
        for (long ms = chaosMs; ms < chaosMs + HEAL_MS && unfinished != null; ms += STEP_MS) {
            nemesis.repair();
            timeline.runUntil(ms + 2 * STEP_MS);
            unfinished = unfinished();
            unfinished = unfinished == null ? groups.unfinished() : unfinished;
        }
        if (unfinished != null) {
            throw new Violation("cluster did not recover: " + unfinished);
        }
        for (int number = 0; number < cluster.mix().logs(); number++) {
            cluster.oracle().checkOnce(number);
            for (int id : cluster.partition(number).replicas()) {
                cluster.oracle().checkDisk(cluster.node(id).replica(number));
            }
        }
        groups.checkStates();
        if (!transactors.isEmpty()) {
            transactions.judge();
        }
    }

    /// Describes the first liveness condition that is not met yet, or returns null if the cluster
    /// has recovered.
    private @Nullable String unfinished() {
        for (int number = 0; number < cluster.mix().logs(); number++) {
            var unfinished = unfinished(number);
            if (unfinished != null) {
                return "partition %s: %s".formatted(number, unfinished);
            }
        }
        for (int id = 0; id < producers.size(); id++) {
            if (!producers.get(id).isDone()) {
                return "producer %s is waiting for an acknowledgement".formatted(id);
            }
        }
        for (int id = 0; id < transactors.size(); id++) {
            if (!transactors.get(id).isDone()) {
                return "transactional producer %s has not finished".formatted(id);
            }
        }
        var unmarked = transactors.isEmpty() ? null : transactions.unfinished();
        if (unmarked != null) {
            return unmarked;
        }
        for (var reader : readers) {
            var unfinished = reader.unfinished();
            if (unfinished != null) {
                return unfinished;
            }
        }
        return admin.unfinished();
    }

    private @Nullable String unfinished(int number) {
        var partition = cluster.partition(number);
        if (partition.leader() == PartitionImage.NO_LEADER) {
            return "no leader: " + partition;
        }
        if (partition.reassigning()
                || !new HashSet<>(partition.isr()).equals(new HashSet<>(partition.replicas()))) {
            return "not all replicas are in the ISR: " + partition;
        }
        var leader = cluster.node(partition.leader()).replica(number);
        if (leader.ledEpoch() != partition.leaderEpoch()
                || leader.highWatermark() != leader.logEndOffset()) {
            return "node %s is not an active leader with a fully committed log: %s".formatted(partition.leader(), partition);
        }
        for (int id : partition.replicas()) {
            if (!cluster.node(id).isAlive() || !cluster.node(id).replica(number).isOfToday()) {
                return "node %s is down or does not have the current topic".formatted(id);
            }
            if (cluster.node(id).replica(number).isAway()) {
                return "the replica on node %s is offline".formatted(id);
            }
        }
        for (int id : partition.replicas()) {
            if (cluster.mix().has(Fault.BIT_ROT) && isRotten(cluster.node(id).replica(number))) {
                return "node %s may have corruption to repair".formatted(id);
            }
        }
        for (int id : partition.replicas()) {
            var difference = difference(cluster.node(id).replica(number), leader);
            if (difference != null) {
                return "the replica on node %s differs from leader %s: %s"
                        .formatted(id, partition.leader(), difference);
            }
        }
        return null;
    }

    /// Returns true if the replica is corrupt or cannot be scrubbed yet. The log is flushed first,
    /// because a scrub reads only durable data.
    private boolean isRotten(ReplicaView replica) {
        var broker = cluster.node(replica.nodeId()).broker();
        if (!broker.flush(replica.partition()) || broker.scrub(replica.partition())) {
            return true;
        }
        replica.onScrubbed();
        return false;
    }

    /// Describes how the replica differs from its leader, or returns null if they are equal.
    private static @Nullable String difference(ReplicaView replica, ReplicaView leader) {
        if (replica.logEndOffset() != leader.logEndOffset()
                || replica.highWatermark() != leader.highWatermark()
                || replica.logStartOffset() < leader.logStartOffset()) {
            return "found %s, expected %s".formatted(bounds(replica), bounds(leader));
        }
        for (long at = replica.logStartOffset(); at < replica.logEndOffset(); at++) {
            if (replica.record(at) != leader.record(at) || replica.epoch(at) != leader.epoch(at)) {
                return String.format(
                        Locale.ROOT,
                        "offset %s has record %x of epoch %s, expected %x of epoch %s",
                        at,
                        replica.record(at),
                        replica.epoch(at),
                        leader.record(at),
                        leader.epoch(at));
            }
        }
        return null;
    }

    private static String bounds(ReplicaView replica) {
        return "offsets %s to %s with high watermark %s"
                .formatted(
                        replica.logStartOffset(), replica.logEndOffset(), replica.highWatermark());
    }
}
