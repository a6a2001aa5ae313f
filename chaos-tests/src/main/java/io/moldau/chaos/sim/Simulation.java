package io.moldau.chaos.sim;

import io.moldau.broker.logging.LogThreshold;
import io.moldau.broker.logging.Logging;
import io.moldau.chaos.sim.backup.SimBackups;
import io.moldau.chaos.sim.client.CompetingCommitter;
import io.moldau.chaos.sim.client.LostOffsetChecker;
import io.moldau.chaos.sim.client.SimAdmin;
import io.moldau.chaos.sim.client.SimBalancerOperator;
import io.moldau.chaos.sim.client.SimProducer;
import io.moldau.chaos.sim.client.SimReplayConsumer;
import io.moldau.chaos.sim.client.SimStandaloneConsumer;
import io.moldau.chaos.sim.client.SimTransactionalProducer;
import io.moldau.chaos.sim.client.TransactionAtomicityChecker;
import io.moldau.chaos.sim.client.TransactionTimeoutChecker;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.group.SimGroups;
import io.moldau.chaos.sim.invariant.ReplicaView;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.Waiter;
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
/// faults and checks liveness. Some seeds add a [LastingFaultPhase] or a [PowerCutPhase], and
/// recover once more.
public final class Simulation {
    /// The time allowed for recovery. It covers the backoff for reopening a log after repeated disk
    /// errors, which is at most one minute.
    private static final long RECOVERY_TIMEOUT_MS = 150_000;

    /// The load continues until the balancer is idle, and a consumer with small fetches needs up to
    /// this many times as long to read it.
    private static final long BACKLOG_FACTOR = 20;

    /// The longest time after the fault injection phase at which one of its faults has an effect.
    private static final long FAULT_REMAINDER_MS = 1_600;

    private static final long STEP_MS = 250;
    private static final int STACK_FRAMES = 20;

    /// The production invariant that this thread's seed has violated. It is recorded here because
    /// the error may be swallowed before it reaches [#run].
    private static final ThreadLocal<InvariantError> INVARIANT_ERROR = new ThreadLocal<>();

    static {
        Invariant.setViolationHandler(INVARIANT_ERROR::set);
        // The failures that these loggers report are routine in a simulation.
        for (var loggerName :
                List.of(
                        "log",
                        "broker.replica",
                        "broker.partition",
                        "broker.storage",
                        "broker.tiering",
                        "broker.backup",
                        "broker.txn",
                        "broker.disk",
                        "quorum.controller.ComparisonTimer")) {
            Logging.setLevel("io.moldau." + loggerName, Optional.of(LogThreshold.OFF));
        }
        Logging.setLevel("org.apache.kafka.clients", Optional.of(LogThreshold.OFF));
        for (var loggerName : List.of("group", "coordinator", "share")) {
            Logging.setLevel("io.moldau.broker." + loggerName, Optional.of(LogThreshold.ERROR));
        }
    }

    private final SimCluster cluster;
    private final SimGroups groups;
    private final SimNemesis nemesis;
    private final SimAdmin admin;
    private final SimBalancerOperator balancerOperator;
    private final BalancerChecker balancerChecker;
    private final ImpairmentChecker impairmentChecker;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimStandaloneConsumer> consumers = new ArrayList<>();
    private final List<SimReplayConsumer> replays = new ArrayList<>();
    private final List<SimTransactionalProducer> transactionalProducers = new ArrayList<>();
    private final TransactionAtomicityChecker atomicityChecker;
    private final TransactionTimeoutChecker timeoutChecker;
    private final CompetingCommitter competingCommitter;
    private final SimCompaction compaction;
    private final SimTiering tiering;
    private final Optional<SimBackups> backups;

    private Simulation(Scenario scenario, MutationHooks hooks, boolean tracing) {
        cluster = new SimCluster(scenario, hooks, tracing);
        groups = new SimGroups(cluster);
        admin = new SimAdmin(cluster);
        tiering = new SimTiering(cluster);
        nemesis = new SimNemesis(cluster, groups, admin, tiering);
        cluster.replicationChecker().listen(nemesis::onImage);
        balancerOperator = new SimBalancerOperator(cluster);
        balancerChecker = new BalancerChecker(cluster);
        impairmentChecker = new ImpairmentChecker(cluster);
        new RoleChecker(cluster).start();
        new LostOffsetChecker(cluster).start();
        cluster.controller().start();
        for (int id = 0; id < scenario.producers(); id++) {
            producers.add(new SimProducer(id, cluster));
        }
        atomicityChecker = new TransactionAtomicityChecker(cluster);
        compaction = new SimCompaction(cluster, atomicityChecker);
        producers.addAll(compaction.start());
        backups =
                scenario.hasBackups()
                        ? Optional.of(
                                new SimBackups(cluster, compaction.checker(), atomicityChecker))
                        : Optional.empty();

        timeoutChecker = new TransactionTimeoutChecker(cluster);
        competingCommitter = new CompetingCommitter(cluster);
        for (int id = 0; id < scenario.transactionalProducers(); id++) {
            transactionalProducers.add(
                    new SimTransactionalProducer(
                            id, cluster, atomicityChecker, timeoutChecker, competingCommitter));
        }
        for (int id = 0; id < scenario.standaloneConsumers(); id++) {
            consumers.add(new SimStandaloneConsumer(id, cluster));
        }
        if (scenario.hasTiering() || scenario.transactionalProducers() > 0) {
            for (int partition = 0; partition < scenario.partitions(); partition++) {
                replays.add(new SimReplayConsumer(partition, cluster, atomicityChecker));
            }
        }
    }

    /// Runs one seed. Any exception or error, including `OutOfMemoryError`, is reported in the
    /// result.
    @SuppressWarnings("CatchingUnchecked") // Any throwable is a failure of the seed.
    public static SeedResult run(Scenario scenario, MutationHooks hooks, boolean tracing) {
        INVARIANT_ERROR.remove();
        var _ = InvariantViolation.takeFirst();
        Simulation simulation;
        try {
            simulation = new Simulation(scenario, hooks, tracing);
        } catch (RuntimeException | Error e) {
            return SeedResult.ofFailedSetup(scenario, "setup failed: " + describe(e));
        }
        String failure = null;
        try {
            simulation.runPhases();
        } catch (RuntimeException | Error e) {
            failure = describe(e);
        }
        failure = InvariantViolation.takeFirst().map(Throwable::getMessage).orElse(failure);
        var invariantError = INVARIANT_ERROR.get();
        return simulation.result(invariantError == null ? failure : describe(invariantError));
    }

    private static String describe(Throwable failure) {
        var frames = Arrays.stream(failure.getStackTrace()).limit(STACK_FRAMES).toList();
        return "%s at %s".formatted(failure, frames);
    }

    private SeedResult result(String failure) {
        int leaderEpochs = 0;
        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            leaderEpochs += cluster.partition(logIndex).leaderEpoch() + 1;
        }
        return new SeedResult(
                cluster.scenario(),
                failure,
                cluster.scheduler().hash(),
                cluster.scheduler().events(),
                cluster.replicationChecker().acknowledgedRecords(),
                groups.acknowledgedCommits(),
                groups.takeovers(),
                balancerChecker.moves(),
                cluster.objectChecker() == null ? 0 : cluster.objectChecker().committedObjects(),
                leaderEpochs,
                cluster.scheduler().nowMs(),
                cluster.faultCounts(),
                cluster.context().backupCounts(),
                cluster.context().marks(),
                cluster.scheduler().trace());
    }

    private void runPhases() {
        var scheduler = cluster.scheduler();
        long faultPhaseMs = cluster.scenario().faultPhaseMs();
        scheduler.runUntil(faultPhaseMs);
        nemesis.heal();
        backups.ifPresent(SimBackups::heal);
        groups.heal();
        replays.forEach(SimReplayConsumer::stop);
        timeoutChecker.onHealed();
        scheduler.recordEvent(11, 0, 0, 0, () -> "healed");
        balancerOperator.stop();
        long loadEndMs = awaitIdleBalancer(faultPhaseMs);
        producers.forEach(SimProducer::stop);
        transactionalProducers.forEach(SimTransactionalProducer::stop);
        competingCommitter.stop();
        compaction.stop();
        if (cluster.scenario().lastingFault().isPresent()) {
            // The controller must also have forgotten the delays that the earlier faults caused.
            long windowMs = 3 * cluster.controller().healthSettings().stallTimeoutMs();
            scheduler.runUntil(faultPhaseMs + FAULT_REMAINDER_MS + windowMs);
        }
        awaitRecovery(loadEndMs - faultPhaseMs);
        cluster.scenario().lastingFault().ifPresent(this::runLastingFault);
        if (cluster.scenario().endsWithPowerCut()) {
            runPowerCut();
        }
        if (SimTiering.replacesLeader(cluster.scenario())) {
            tiering.electReplicaWithoutRecords(() -> awaitRecovery(0));
            producers.forEach(SimProducer::retryLastBatch);
            awaitRecovery(0);
        }
        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            cluster.replicationChecker().checkExactlyOnce(logIndex);
            cluster.replicationChecker().checkLossIsDetected(cluster.leaderOf(logIndex));
            for (int id : cluster.partition(logIndex).replicas()) {
                cluster.replicationChecker().checkDisk(cluster.node(id).replica(logIndex));
            }
        }
        compaction.checkReplicas();
        replay();
        groups.checkStates(replays.stream().map(SimReplayConsumer::batches).toList());
        atomicityChecker.check(replays);
        backups.ifPresent(SimBackups::restoreAndDeleteAll);
        tiering.checkDeletion();
    }

    private void replay() {
        replays.forEach(SimReplayConsumer::replay);
        var waiter = new Waiter(cluster.scheduler());
        for (var consumer : replays) {
            waiter.await("a consumer is stuck", () -> consumer.isDone() ? null : consumer);
        }
    }

    private void runLastingFault(SimFault fault) {
        long startMs = cluster.scheduler().nowMs();
        var phase = new LastingFaultPhase(cluster, groups, impairmentChecker, fault);
        producers.addAll(phase.producers());
        compaction.resumeForLastingFault();
        phase.run();
        compaction.stop();
        groups.heal();
        awaitRecovery(awaitIdleBalancer(cluster.scheduler().nowMs()) - startMs);
    }

    private void runPowerCut() {
        long startMs = cluster.scheduler().nowMs();
        producers.addAll(new PowerCutPhase(cluster).run());
        groups.heal();
        awaitRecovery(awaitIdleBalancer(cluster.scheduler().nowMs()) - startMs);
    }

    /// Runs without load until all liveness conditions are met.
    ///
    /// @param backlogMs for how long the load has run in addition to the fault injection phase
    private void awaitRecovery(long backlogMs) {
        var scheduler = cluster.scheduler();
        long loadEndMs = scheduler.nowMs();
        long deadlineMs = loadEndMs + RECOVERY_TIMEOUT_MS + BACKLOG_FACTOR * backlogMs;
        String unmetCondition = "";
        for (long ms = loadEndMs - STEP_MS;
                ms < deadlineMs && unmetCondition != null;
                ms += STEP_MS) {
            nemesis.electUncleanLeadersIfAllowed();
            scheduler.runUntil(ms + 2 * STEP_MS);
            unmetCondition = unmetCondition();
            unmetCondition = unmetCondition == null ? groups.unmetCondition() : unmetCondition;
        }
        if (unmetCondition != null) {
            throw new InvariantViolation("cluster did not recover: " + unmetCondition);
        }
    }

    /// Continues the load until the balancer is idle, and returns the time then.
    private long awaitIdleBalancer(long fromMs) {
        for (long ms = fromMs + STEP_MS; ; ms += STEP_MS) {
            cluster.scheduler().runUntil(ms);
            var unmetCondition = balancerChecker.unmetCondition();
            if (unmetCondition == null) {
                return ms;
            }
            if (ms > fromMs + RECOVERY_TIMEOUT_MS) {
                throw new InvariantViolation("the moves did not end: " + unmetCondition);
            }
            nemesis.electUncleanLeadersIfAllowed();
        }
    }

    /// Describes the first liveness condition that is not met yet, or returns null if the cluster
    /// has recovered.
    private @Nullable String unmetCondition() {
        var impairment = impairmentChecker.unmetCondition();
        if (impairment != null) {
            return impairment;
        }
        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            var unmetCondition = unmetCondition(logIndex);
            if (unmetCondition != null) {
                return "partition %s: %s".formatted(logIndex, unmetCondition);
            }
        }
        for (int id = 0; id < producers.size(); id++) {
            if (!producers.get(id).isDone()) {
                return "producer %s is waiting for an acknowledgement".formatted(id);
            }
        }
        for (int id = 0; id < transactionalProducers.size(); id++) {
            if (!transactionalProducers.get(id).isDone()) {
                return "transactional producer %s has not finished".formatted(id);
            }
        }
        var pendingTransaction =
                transactionalProducers.isEmpty() ? null : atomicityChecker.unmetCondition();
        if (pendingTransaction != null) {
            return pendingTransaction;
        }
        for (var consumer : consumers) {
            var unmetCondition = consumer.unmetCondition();
            if (unmetCondition != null) {
                return unmetCondition;
            }
        }
        var pendingUpload = tiering.unmetCondition();
        if (pendingUpload != null) {
            return pendingUpload;
        }
        var pendingBackup = backups.map(SimBackups::unmetCondition);
        if (pendingBackup.isPresent()) {
            return pendingBackup.get();
        }
        var openTransaction = compaction.unmetCondition();
        return openTransaction != null ? openTransaction : admin.unmetCondition();
    }

    private @Nullable String unmetCondition(int logIndex) {
        var partition = cluster.partition(logIndex);
        if (partition.leader() == PartitionImage.NO_LEADER) {
            return "no leader: " + partition;
        }
        if (partition.reassigning()
                || !new HashSet<>(partition.isr()).equals(new HashSet<>(partition.replicas()))) {
            return "not all replicas are in the ISR: " + partition;
        }
        if (partition.replicas().size() == 1) {
            cluster.node(partition.leader()).deliverToBroker(broker -> broker.openLog(logIndex));
        }
        var leader = cluster.node(partition.leader()).replica(logIndex);
        if (leader.activeLeaderEpoch() != partition.leaderEpoch()
                || leader.highWatermark() != leader.logEndOffset()) {
            return "node %s is not an active leader with a fully committed log: %s"
                    .formatted(partition.leader(), partition);
        }
        for (int id : partition.replicas()) {
            if (!cluster.node(id).isAlive()
                    || !cluster.node(id).replica(logIndex).hasCurrentTopicId()) {
                return "node %s is down or does not have the current topic".formatted(id);
            }
            if (cluster.node(id).replica(logIndex).isOffline()) {
                return "the replica on node %s is offline".formatted(id);
            }
        }
        for (int id : partition.replicas()) {
            if (cluster.scenario().has(SimFault.BIT_ROT)
                    && mayBeCorrupt(cluster.node(id).replica(logIndex))) {
                return "node %s may have corruption to repair".formatted(id);
            }
        }
        for (int id : partition.replicas()) {
            var difference = difference(cluster.node(id).replica(logIndex), leader);
            if (difference != null) {
                return "the replica on node %s differs from leader %s: %s"
                        .formatted(id, partition.leader(), difference);
            }
        }
        return null;
    }

    /// Returns true if the replica is corrupt or cannot be scrubbed yet. The log is flushed first,
    /// because a scrub reads only durable data.
    private boolean mayBeCorrupt(ReplicaView replica) {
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
        for (long offset = replica.logStartOffset(); offset < replica.logEndOffset(); offset++) {
            if (replica.record(offset) != leader.record(offset)
                    || replica.epoch(offset) != leader.epoch(offset)) {
                return String.format(
                        Locale.ROOT,
                        "offset %s has record %x of epoch %s, expected %x of epoch %s",
                        offset,
                        replica.record(offset),
                        replica.epoch(offset),
                        leader.record(offset),
                        leader.epoch(offset));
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
