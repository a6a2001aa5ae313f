package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.client.SimProducer;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.group.SimGroups;
import io.moldau.chaos.sim.group.SimStandaloneCommitter;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Injects one fault into a cluster that has recovered, keeps it for longer than the deadline for a
/// failover, and checks liveness meanwhile.
///
/// Each partition with records has a producer, and each partition of the offsets topic a committer.
/// If the partition has `min.insync.replicas` in-sync replicas on healthy nodes, its client never
/// waits longer than the deadline for an acknowledgement. After the deadline, a slow node is
/// neither its leader nor in its ISR.
final class LastingFaultPhase {
    private static final Set<SimFault> SLOW_FAULTS =
            EnumSet.of(SimFault.SLOW_NODE, SimFault.SLOW_WRITES);
    private static final long STEP_MS = 50;
    private static final int FIRST_PRODUCER_ID = 100;

    /// The time for a client's timeouts and retries, and for the new leader's first replication.
    private static final long CLIENT_SLACK_MS = 1_200;

    /// How long the fault continues after the deadline.
    private static final long OBSERVATION_MS = 1_000;

    private final SimCluster cluster;
    private final ImpairmentChecker impairmentChecker;
    private final SimFault fault;
    private final SimRandom random;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimStandaloneCommitter> committers = new ArrayList<>();

    /// By log index: when its client last received an acknowledgement.
    private final List<LongSupplier> acknowledgedAtMs = new ArrayList<>();

    /// Starts the clients.
    LastingFaultPhase(
            SimCluster cluster,
            SimGroups groups,
            ImpairmentChecker impairmentChecker,
            SimFault fault) {
        this.impairmentChecker = impairmentChecker;
        this.cluster = cluster;
        this.fault = fault;
        random = new SimRandom(cluster.scenario().seed(), 4903);
        cluster.nodes().forEach(SimNode::makeDiskSteady);
        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            if (isDataLog(logIndex)) {
                producers.add(new SimProducer(FIRST_PRODUCER_ID + logIndex, cluster, logIndex));
                acknowledgedAtMs.add(producers.getLast()::acknowledgedAtMs);
            } else {
                committers.add(groups.startCommitter(cluster.partitionOf(logIndex)));
                acknowledgedAtMs.add(committers.getLast()::acknowledgedAtMs);
            }
        }
    }

    /// Returns the producers, which may still wait for an acknowledgement after [#run].
    List<SimProducer> producers() {
        return producers;
    }

    /// Runs until the fault has ended, and stops the clients.
    void run() {
        var scheduler = cluster.scheduler();
        scheduler.runUntil(scheduler.nowMs() + random.between(50, 300));
        var node = chooseNode();
        var faulty = TimedFaults.affectedNodes(cluster, fault, node);
        var available = availableLogs(faulty, PartitionImage::isr);
        long startMs = scheduler.nowMs();
        long deadlineMs = deadlineMs();
        long durationMs = deadlineMs + OBSERVATION_MS;
        scheduler.recordEvent(
                10,
                fault.name().hashCode(),
                node.id(),
                durationMs,
                () -> "%s at node %s for %s ms".formatted(fault, node.id(), durationMs));
        cluster.onFaultInjected(fault);
        impairmentChecker.onLastingFault(fault, node.id(), startMs + durationMs);
        new TimedFaults(cluster).inject(fault, node, durationMs, random);
        for (long ms = STEP_MS; ms < durationMs; ms += STEP_MS) {
            scheduler.runUntil(startMs + ms);
            // A move to a slow node can complete before the fault is detected.
            if (SLOW_FAULTS.contains(fault)
                    && !cluster.metadata().latestImage().hasImpairedNodes()) {
                available.retainAll(availableLogs(faulty, PartitionImage::replicas));
            }
            for (int logIndex : available) {
                checkAcknowledged(logIndex, node, startMs);
                if (ms > deadlineMs && SLOW_FAULTS.contains(fault)) {
                    checkDemoted(logIndex, node);
                }
            }
        }
        scheduler.runUntil(startMs + durationMs);
        producers.forEach(SimProducer::stop);
        committers.forEach(SimStandaloneCommitter::stop);
    }

    private void checkAcknowledged(int logIndex, SimNode node, long startMs) {
        long sinceMs = Math.max(startMs, acknowledgedAtMs.get(logIndex).getAsLong());
        require(
                cluster.scheduler().nowMs() - sinceMs <= deadlineMs(),
                "during %s at node %s, no %s of partition %s was acknowledged for %s ms: %s",
                fault,
                node.id(),
                isDataLog(logIndex) ? "write" : "offset commit",
                logIndex,
                deadlineMs(),
                cluster.partition(logIndex));
    }

    /// A slow replica acknowledges in time, but delays every request that waits for it.
    private void checkDemoted(int logIndex, SimNode node) {
        var partition = cluster.partition(logIndex);
        require(
                partition.leader() != node.id()
                        && !(isDataLog(logIndex) && partition.isr().contains(node.id())),
                "after %s ms of %s, node %s still delays partition %s: %s",
                deadlineMs(),
                fault,
                node.id(),
                logIndex,
                partition);
    }

    /// Prefers the controller and the leaders; for a hung metadata disk, those that are
    /// coordinators.
    private SimNode chooseNode() {
        var controller = cluster.controller().host();
        int firstLog = fault == SimFault.HUNG_METADATA_DISK ? cluster.scenario().partitions() : 0;
        int logIndex = (int) random.between(firstLog, cluster.scenario().logCount() - 1);
        int leader = cluster.partition(logIndex).leader();
        int role = random.below(4);
        if (role == 0 && controller != null) {
            return cluster.node(controller.id());
        }
        return cluster.node(
                role > 1 && leader > 0 ? leader : 1 + random.below(cluster.scenario().nodes()));
    }

    /// Returns the logs that have enough of the `counted` replicas on other nodes. Offsets are
    /// stored in the quorum, so a coordinator needs no follower.
    private List<Integer> availableLogs(
            List<SimNode> faulty, Function<PartitionImage, List<Integer>> counted) {
        var available = new ArrayList<Integer>();

        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            var partition = cluster.partition(logIndex);
            long healthy =
                    counted.apply(partition).stream()
                            .filter(id -> !faulty.contains(cluster.node(id)))
                            .count();
            int minIsr =
                    PartitionRules.of(cluster.topicOf(logIndex), cluster.latestImage())
                            .configuredMinIsr();
            int needed = isDataLog(logIndex) ? ImpairmentChecker.effective(minIsr, partition) : 1;
            if (healthy >= needed) {
                available.add(logIndex);
            }
        }
        return available;
    }

    private boolean isDataLog(int logIndex) {
        return !cluster.topicOf(logIndex).equals(Scenario.OFFSETS_TOPIC);
    }

    /// The node may be the controller, whose successor then has to detect the fault.
    private long deadlineMs() {
        var controller = cluster.controller();
        long stallTimeoutMs = controller.healthSettings().stallTimeoutMs();
        long detectionMs =
                switch (fault) {
                    case SLOW_NODE, SLOW_WRITES, SLOW_CLUSTER -> 4 * stallTimeoutMs;
                    default -> Math.max(stallTimeoutMs, controller.sessionTimeoutMs());
                };
        return controller.electionTimeoutMs() + detectionMs + CLIENT_SLACK_MS;
    }
}
