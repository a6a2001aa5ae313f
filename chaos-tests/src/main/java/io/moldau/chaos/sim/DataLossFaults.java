package io.moldau.chaos.sim;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.ClusterImage;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Injects the disk faults that can lose records.
///
/// An acknowledged record is on at least `min.insync.replicas` nodes, so fewer than that many nodes
/// may lose data at the same time. A node that restarts after such a fault counts toward that limit
/// until it rejoins the ISR. A power failure does not count if the topics are synced.
final class DataLossFaults {
    private final SimCluster cluster;
    private final ProcessFaults processFaults;
    private final boolean[][] mayLackData;

    /// By node ID: whether a bit was flipped on its disk. The corruption may stay undetected until
    /// the end of the run.
    private final boolean[] hasBitRot;

    /// By node ID: the number of active disk faults that the node may not have detected yet.
    private final int[] activeDiskFaults;

    private final List<Runnable> swapEnds = new ArrayList<>();

    private Uuid topicId;

    DataLossFaults(SimCluster cluster, ProcessFaults processFaults) {
        this.cluster = cluster;
        this.processFaults = processFaults;
        var scenario = cluster.scenario();
        topicId = cluster.metadata().latestImage().topic(Scenario.TOPIC).id();
        hasBitRot = new boolean[scenario.nodes() + 1];
        activeDiskFaults = new int[scenario.nodes() + 1];
        mayLackData = new boolean[scenario.nodes() + 1][scenario.logCount()];
    }

    /// Makes the node's next syncs fail. The node is restarted afterwards, to reopen the logs whose
    /// sync failed. If records are synced before they are acknowledged, the failure loses no
    /// acknowledged data. However, a node that loses its disk in the meantime needs an intact
    /// replica to copy from.
    void failSyncs(SimNode node, SimRandom random) {
        if (!node.isAlive() || !canFailSyncs(node)) {
            return;
        }
        if (node.disk().isSwapped()) {
            // The node cannot mark the log, so a later power loss can leave corrupt flushed
            // records.
            // The checkers expect corruption, and require its repair, only in seeds with bit rot.
            if (!cluster.scenario().has(SimFault.BIT_ROT)) {
                return;
            }
            hasBitRot[node.id()] = true;
        }
        Arrays.fill(mayLackData[node.id()], true);
        node.disk().failSyncs(1 + cluster.scenario().logCount());
        for (int partition = 0; partition < cluster.scenario().logCount(); partition++) {
            var _ = node.broker() != null && node.broker().flush(partition);
        }
        activeDiskFaults[node.id()]++;
        cluster.schedule(random.between(20, 90), () -> endSyncFailure(node, random));
    }

    private boolean canFailSyncs(SimNode node) {
        boolean losesDisks =
                cluster.scenario().has(SimFault.DISK_LOSS)
                        || cluster.scenario().has(SimFault.SWAPPED_DISK)
                        || cluster.scenario().has(SimFault.TRUNCATION)
                        || cluster.scenario().has(SimFault.BIT_ROT);
        return (cluster.scenario().flushesBeforeAck() && !losesDisks) || canLoseData(node.id());
    }

    /// Repairs the disk and later kills the process that saw the failure, as an operator would have
    /// to. Until then, the node may still be in the ISR without having detected its data loss.
    private void endSyncFailure(SimNode node, SimRandom random) {
        node.disk().repair();
        long incarnation = node.incarnation();
        cluster.schedule(
                random.between(100, 1500),
                () -> {
                    activeDiskFaults[node.id()]--;
                    if (node.isRunning(incarnation)) {
                        processFaults.kill(node, random);
                    }
                });
    }

    /// Swaps the node's log directory for long enough that a failed log is opened again. The
    /// replicas report a loss of records, so the node counts toward the data loss limit.
    void swapDisk(SimNode node, SimRandom random) {
        if (node.broker() == null || activeDiskFaults[node.id()] > 0 || !canLoseData(node.id())) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        activeDiskFaults[node.id()]++;
        node.disk().swap(random.chance(0.5));
        long incarnation = node.incarnation();
        long ms = random.chance(0.3) ? random.between(20, 1000) : random.between(1500, 3000);
        if (random.chance(0.2)) {
            cluster.schedule(random.between(0, ms), node.disk()::endSwap);
        }
        Runnable end = () -> endSwap(node, incarnation, random);
        swapEnds.add(end);
        cluster.schedule(
                ms,
                () -> {
                    if (swapEnds.remove(end)) {
                        end.run();
                    }
                });
    }

    /// Kills the node. It remains eligible for election if the other nodes have left the ISR first.
    private void endSwap(SimNode node, long incarnation, SimRandom random) {
        activeDiskFaults[node.id()]--;
        if (!node.isRunning(incarnation)) {
            return;
        }
        if (random.chance(0.7)) {
            for (var other : cluster.nodes()) {
                if (other.id() != node.id()) {
                    processFaults.kill(other, random);
                }
            }
        }
        processFaults.kill(node, random);
    }

    void injectBitRot(SimNode node, SimRandom random) {
        if (node.isAlive() && canLoseData(node.id())) {
            Arrays.fill(mayLackData[node.id()], true);
            hasBitRot[node.id()] = true;
            try {
                if (node.broker() != null) {
                    node.broker().injectBitRot(random.below(cluster.scenario().logCount()));
                }
            } catch (UncheckedIOException diskFull) {
                cluster.scheduler().recordEvent(16, node.id(), 0, 0, diskFull::getMessage);
            }
        }
    }

    /// Fills the node's disk. A full disk also fails syncs, and may already have dropped the
    /// unsynced data.
    void fillDisk(SimNode node, SimRandom random) {
        if (!canFailSyncs(node)) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        activeDiskFaults[node.id()]++;
        node.disk().fill(random.between(0, 400));
        cluster.schedule(
                random.between(20, 800),
                () -> {
                    activeDiskFaults[node.id()]--;
                    node.disk().repair();
                });
    }

    /// The metadata would be lost with this node's disk, which the simulated quorum does not model.
    private boolean isLastQuorumMember(SimNode node) {
        return cluster.nodes().stream()
                .noneMatch(other -> other.id() != node.id() && other.isQuorumMember());
    }

    void loseData(SimNode node, SimRandom random, SimFault fault) {
        boolean keepsAcknowledgedRecords =
                cluster.scenario().flushesBeforeAck() && fault == SimFault.POWER_LOSS;
        if (!node.isAlive()
                || !(keepsAcknowledgedRecords
                        || cluster.scenario().mayLoseOnlyReplica()
                        || canLoseData(node.id()))) {
            return;
        }
        if (fault == SimFault.DISK_LOSS && isLastQuorumMember(node)) {
            cluster.context().mark(Mark.LAST_METADATA_DISK_IS_SPARED, true);
            return;
        }
        switch (fault) {
            case TRUNCATION -> node.truncateLogs();
            case DISK_LOSS -> node.loseDisk();
            default -> node.losePower();
        }
        if (!keepsAcknowledgedRecords || !node.disk().hasListedAllAsSynced()) {
            Arrays.fill(mayLackData[node.id()], true);
        }
        if (cluster.scenario().faultIntervalsMs().containsKey(SimFault.CRASH_LOOP)
                && random.chance(0.5)) {
            // The node may crash again before it has reported the loss.
            processFaults.crashLoop(node, random, 2);
        } else {
            processFaults.restartIn(node, random.chance(0.3) ? 1 : random.between(10, 800));
        }
    }

    /// A node returns at once, soon, or so late that the others may go on without it. If the topics
    /// are synced, one may return with an empty disk.
    void cutPower(SimRandom random) {
        var scenario = cluster.scenario();
        for (var node : cluster.nodes()) {
            node.losePower();
            if (!scenario.flushesBeforeAck() || !node.disk().hasListedAllAsSynced()) {
                Arrays.fill(mayLackData[node.id()], true);
            }
            processFaults.restartIn(
                    node, random.chance(0.2) ? random.between(500, 3000) : random.between(1, 300));
        }
        var node = cluster.randomNode(random);
        if (scenario.has(SimFault.DISK_LOSS)
                && random.chance(0.5)
                && canLoseData(node.id())
                && !isLastQuorumMember(node)) {
            cluster.context().mark(Mark.POWER_CUT_DESTROYS_DISK, true);
            Arrays.fill(mayLackData[node.id()], true);
            node.loseDisk();
        }
    }

    private boolean canLoseData(int id) {
        for (int partition = 0; partition < cluster.scenario().logCount(); partition++) {
            int lost = 1;
            for (int other = 1; other < mayLackData.length; other++) {
                lost += other != id && mayLackData[other][partition] ? 1 : 0;
            }
            if (lost >= cluster.scenario().minIsr()) {
                return false;
            }
        }
        return true;
    }

    /// Stops counting a replica toward the data loss limit once it has rejoined the ISR.
    void onImage(ClusterImage image) {
        if (image.topic(Scenario.TOPIC) == null) {
            return; // The topic is being recreated.
        }
        if (!image.topic(Scenario.TOPIC).id().equals(topicId)) {
            // A node that was offline when the topic was created has no copy to restore others
            // from.
            topicId = image.topic(Scenario.TOPIC).id();
            for (var lost : mayLackData) {
                Arrays.fill(lost, 0, cluster.scenario().partitions(), true);
            }
        }
        for (var node : cluster.nodes()) {
            var nodeImage = image.node(node.id());
            if (!node.isAlive() || !nodeImage.incarnation().equals(node.incarnationId())) {
                continue;
            }
            for (int partition = 0; partition < cluster.scenario().logCount(); partition++) {
                if (cluster.partition(partition).isr().contains(node.id())
                        && !hasBitRot[node.id()]
                        && activeDiskFaults[node.id()] == 0
                        && !node.replica(partition).isOfflineOrCorrupt()) {
                    mayLackData[node.id()][partition] = false;
                }
            }
        }
    }

    void endSwaps() {
        swapEnds.forEach(Runnable::run);
        swapEnds.clear();
    }
}
