package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.client.SimProducer;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.Waiter;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// Cuts the power of a cluster that has recovered and syncs its topics. One node stays away, or
/// returns with an empty disk.
///
/// Each partition of which `min.insync.replicas` in-sync replicas return must get a leader without
/// an operator, and without a warning of lost records.
@NullMarked
final class PowerCutPhase {
    private static final int PRODUCER_ID = 150;

    /// Longer than the slowest write of a disk, after which each node has listed its synced topics.
    private static final long SETTLING_MS = 2_000;

    private final SimCluster cluster;
    private final SimRandom random;
    private final List<SimProducer> producers = new ArrayList<>();

    PowerCutPhase(SimCluster cluster) {
        this.cluster = cluster;
        random = new SimRandom(cluster.scenario().seed(), 12_600);
    }

    /// Runs until the partitions have leaders, and then starts the absent node.
    ///
    /// @return the producers, which may still wait for an acknowledgement
    List<SimProducer> run() {
        var scheduler = cluster.scheduler();
        cluster.nodes().forEach(SimNode::makeDiskSteady);
        scheduler.runUntil(scheduler.nowMs() + SETTLING_MS);
        // The other partitions are idle, and may never have been written.
        producers.add(new SimProducer(PRODUCER_ID, cluster, 0));
        scheduler.runUntil(scheduler.nowMs() + random.between(50, 300));
        var victim = cluster.randomNode(random);
        var before =
                IntStream.range(0, cluster.scenario().logCount())
                        .mapToObj(cluster::partition)
                        .toList();
        var available =
                IntStream.range(0, before.size())
                        .filter(log -> survives(log, victim))
                        .boxed()
                        .toList();
        cut(victim, available.size() == before.size());
        var waiter = new Waiter(scheduler);
        for (int logIndex : available) {
            waiter.await(
                    "after a power cut without node %s, partition %s has no leader"
                            .formatted(victim.id(), logIndex),
                    () ->
                            hasNewLeader(logIndex, before.get(logIndex))
                                    ? null
                                    : cluster.partition(logIndex));
            checkNoWarning(logIndex, before.get(logIndex));
            cluster.context()
                    .mark(
                            Mark.FORMER_LEADER_NEVER_RETURNS,
                            !victim.isAlive() && before.get(logIndex).leader() == victim.id());
        }
        producers.forEach(SimProducer::stop);
        victim.startIfDown();
        return producers;
    }

    private boolean survives(int logIndex, SimNode victim) {
        var partition = cluster.partition(logIndex);
        int minIsr =
                PartitionRules.of(cluster.topicOf(logIndex), cluster.latestImage())
                        .minIsr(partition);
        return partition.isr().stream().filter(id -> id != victim.id()).count() >= minIsr;
    }

    private void cut(SimNode victim, boolean mayLoseDisk) {
        cluster.scheduler()
                .recordEvent(
                        10,
                        SimFault.POWER_CUT.name().hashCode(),
                        victim.id(),
                        1,
                        () -> "POWER_CUT, which node %s does not survive".formatted(victim.id()));
        cluster.onFaultInjected(SimFault.POWER_CUT);
        for (var node : cluster.nodes()) {
            node.losePower();
            if (!node.equals(victim)) {
                cluster.schedule(random.between(1, 20), node::startIfDown);
            }
        }
        if (mayLoseDisk && cluster.scenario().minIsr() > 1 && random.chance(0.4)) {
            victim.loseDisk();
            cluster.schedule(random.between(1, 300), victim::startIfDown);
        }
    }

    private boolean hasNewLeader(int logIndex, PartitionImage before) {
        var partition = cluster.partition(logIndex);
        return partition.leaderEpoch() > before.leaderEpoch()
                && partition.leader() != PartitionImage.NO_LEADER
                && cluster.node(partition.leader()).isAlive()
                && cluster.node(partition.leader()).replica(logIndex).activeLeaderEpoch()
                        == partition.leaderEpoch();
    }

    /// An earlier warning stays, with its time.
    private void checkNoWarning(int logIndex, PartitionImage before) {
        var loss = cluster.partition(logIndex).possibleLoss();
        var earlier = before.possibleLoss();
        require(
                loss == null
                        || loss.isRuledOut()
                        || (earlier != null && earlier.timestampMs() == loss.timestampMs()),
                "a power cut warns of lost records in the synced partition %s: %s",
                logIndex,
                loss);
    }
}
