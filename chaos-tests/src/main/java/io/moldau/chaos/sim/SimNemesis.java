package io.moldau.chaos.sim;

import io.moldau.chaos.sim.client.SimAdmin;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.group.SimGroups;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.PartitionImage;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Injects the faults of a scenario at times that are drawn from its seed.
///
/// An acknowledged record is on at least `min.insync.replicas` nodes, so fewer than that many nodes
/// may lose data at the same time. A node that restarts after an unclean shutdown counts toward
/// that limit until it rejoins the ISR.
final class SimNemesis {
    private static final Set<SimFault> INJECTED_ELSEWHERE =
            EnumSet.of(
                    SimFault.DELAY,
                    SimFault.LAG,
                    SimFault.COMMAND_LOSS,
                    SimFault.COMMAND_DUPLICATE,
                    SimFault.DROP,
                    SimFault.DUPLICATE);

    private final SimCluster cluster;
    private final SimGroups groups;
    private final SimAdmin admin;
    private final TimedFaults timedFaults;
    private final Map<SimFault, SimRandom> randomByFault = new EnumMap<>(SimFault.class);
    private final boolean[][] mayLackData;

    /// By node ID: whether a bit was flipped on its disk. The corruption may stay undetected until
    /// the end of the run.
    private final boolean[] hasBitRot;

    /// By node ID: the number of active disk faults that the node may not have detected yet.
    private final int[] activeDiskFaults;

    private final List<Runnable> swapEnds = new ArrayList<>();

    private Uuid topicId;
    private boolean healed;

    SimNemesis(SimCluster cluster, SimGroups groups, SimAdmin admin) {
        this.cluster = cluster;
        this.groups = groups;
        this.admin = admin;
        timedFaults = new TimedFaults(cluster);
        var scenario = cluster.scenario();
        topicId = cluster.metadata().latestImage().topic(Scenario.TOPIC).id();
        hasBitRot = new boolean[scenario.nodes() + 1];
        activeDiskFaults = new int[scenario.nodes() + 1];
        mayLackData = new boolean[scenario.nodes() + 1][scenario.logCount()];
        scenario.faultIntervalsMs()
                .forEach((fault, intervalMs) -> {
                    randomByFault.put(
                            fault, new SimRandom(scenario.seed(), fault.name().hashCode()));
                    schedule(fault, intervalMs);
                });
    }

    private void schedule(SimFault fault, long intervalMs) {
        var random = randomByFault.get(fault);
        cluster.scheduler()
                .schedule(
                        random.between(intervalMs / 3, intervalMs * 2),
                        () -> {
                            if (!healed) {
                                inject(fault, random);
                                schedule(fault, intervalMs);
                            }
                        });
    }

    private void inject(SimFault fault, SimRandom random) {
        var node = cluster.node(1 + random.below(cluster.scenario().nodes()));
        cluster.scheduler()
                .recordEvent(
                        10,
                        fault.name().hashCode(),
                        node.id(),
                        0,
                        () -> fault + " at node " + node.id());
        if (!INJECTED_ELSEWHERE.contains(fault)) {
            cluster.onFaultInjected(fault);
        }
        switch (fault) {
            case KILL -> kill(node, random);
            case POWER_LOSS -> loseData(node, random, fault);
            case TRUNCATION -> loseData(node, random, fault);
            case DISK_LOSS -> loseData(node, random, fault);
            case SHUTDOWN -> shutDown(node, random);
            case PAUSE -> node.pause(random.between(20, 1200));
            case PARTITION -> cutLink(node.id(), random);
            case ISOLATION -> isolate(node, random);
            case STREAM_FAILURE -> breakStream(random);
            case DELAY, LAG, COMMAND_LOSS, COMMAND_DUPLICATE, DROP, DUPLICATE -> {} // In transit.
            case FENCING -> fence(node);
            case CONTROLLER_CHANGE -> cluster.controller().failOver();
            case ELECTION ->
                    cluster.metadata().submit(new ElectLeaders(ElectionType.PREFERRED, null));
            case UNCLEAN_ELECTION ->
                    cluster.metadata().submit(new ElectLeaders(ElectionType.UNCLEAN, null));
            case RECREATION -> recreateTopic(random);
            case TOPIC_DELETION -> cluster.recreateShortLivedTopic(node.id());
            case MIN_ISR -> admin.changeMinIsr(random);
            case RETENTION -> admin.changeRetention(random);
            case REASSIGNMENT -> reassign(random);
            case DELETION -> deleteRecords(node, random);
            case CLOCK -> node.setClock(0.3 + random.below(300) / 100.0, random.below(300));
            case CRASH_LOOP -> crashLoop(node, random, random.between(2, 6));
            case FAILED_SYNC -> failSyncs(node, random);
            case SWAPPED_DISK -> swapDisk(node, random);
            case BIT_ROT -> injectBitRot(node, random);
            case FULL_DISK -> fillDisk(node, random);
            case SLOW_DISK -> node.slowDisk(random.between(100, 2000));
            case HUNG_DISK,
                    SLOW_WRITES,
                    HUNG_METADATA_DISK,
                    LOW_DISK,
                    SLOW_NODE,
                    SLOW_CLUSTER,
                    VANISHED_MACHINE ->
                    timedFaults.inject(fault, node, random.between(20, 1500), random);
            case RACK_LOSS -> loseRack(node, random);
            case SNAPSHOT -> installSnapshot(node, random);
            case COORDINATOR -> injectCoordinatorFault(groups.coordinator(random), random);
            case MEMBER_CRASH, MEMBER_PAUSE, MEMBER_LEAVE ->
                    groups.injectMemberFault(fault, random);
        }
    }

    /// Makes the node's next syncs fail. The node is restarted afterwards, to reopen the logs whose
    /// sync failed. If records are synced before they are acknowledged, the failure loses no
    /// acknowledged data. However, a node that loses its disk in the meantime needs an intact
    /// replica to copy from.
    private void failSyncs(SimNode node, SimRandom random) {
        if (!node.isAlive() || !canFailSyncs(node)) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        node.disk().failSyncs(1 + cluster.scenario().logCount());
        for (int partition = 0; partition < cluster.scenario().logCount(); partition++) {
            var _ = node.broker() != null && node.broker().flush(partition);
        }
        activeDiskFaults[node.id()]++;
        cluster.scheduler().schedule(random.between(20, 90), () -> endSyncFailure(node, random));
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
        cluster.scheduler()
                .schedule(
                        random.between(100, 1500),
                        () -> {
                            activeDiskFaults[node.id()]--;
                            if (node.isRunning(incarnation)) {
                                kill(node, random);
                            }
                        });
    }

    /// Swaps the node's log directory for long enough that a failed log is opened again. The
    /// replicas report a loss of records, so the node counts toward the data loss limit.
    private void swapDisk(SimNode node, SimRandom random) {
        if (node.broker() == null || activeDiskFaults[node.id()] > 0 || !canLoseData(node.id())) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        activeDiskFaults[node.id()]++;
        node.disk().swap(random.chance(0.5));
        long incarnation = node.incarnation();
        long ms = random.chance(0.3) ? random.between(20, 1000) : random.between(1500, 3000);
        if (random.chance(0.2)) {
            cluster.scheduler().schedule(random.between(0, ms), node.disk()::endSwap);
        }
        Runnable end = () -> endSwap(node, incarnation, random);
        swapEnds.add(end);
        cluster.scheduler()
                .schedule(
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
                    kill(other, random);
                }
            }
        }
        kill(node, random);
    }

    private void deleteRecords(SimNode node, SimRandom random) {
        int partition = random.below(cluster.scenario().partitions());
        long incarnation = node.incarnation();
        node.deliver(
                incarnation,
                () -> {
                    if (node.broker() != null) {
                        node.broker().deleteRecords(partition);
                    }
                });
    }

    private void injectBitRot(SimNode node, SimRandom random) {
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
    private void fillDisk(SimNode node, SimRandom random) {
        if (!canFailSyncs(node)) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        activeDiskFaults[node.id()]++;
        node.disk().fill(random.between(0, 400));
        cluster.scheduler()
                .schedule(
                        random.between(20, 800),
                        () -> {
                            activeDiskFaults[node.id()]--;
                            node.disk().repair();
                        });
    }

    private void crashLoop(SimNode node, SimRandom random, long times) {
        if (node.isAlive()) {
            node.kill();
        }
        cluster.scheduler()
                .schedule(
                        random.between(1, 40),
                        () -> {
                            if (!node.isAlive()) {
                                node.start();
                            }
                            if (times > 1 && !healed) {
                                cluster.scheduler()
                                        .schedule(
                                                random.between(1, 80),
                                                () -> crashLoop(node, random, times - 1));
                            }
                        });
    }

    /// Isolates the node from the quorum for a while, and then lets it catch up from a snapshot.
    private void installSnapshot(SimNode node, SimRandom random) {
        node.setIsolated(true);
        cluster.scheduler()
                .schedule(
                        random.between(50, 800),
                        () -> {
                            long incarnation = node.incarnation();
                            node.deliver(incarnation, () -> groups.installSnapshot(node));
                            node.setIsolated(false);
                        });
    }

    private void injectCoordinatorFault(SimNode coordinator, SimRandom random) {
        if (coordinator == null) {
            return;
        }
        switch (random.below(4)) {
            case 0 -> kill(coordinator, random);
            case 1 -> coordinator.pause(random.between(20, 1200));
            case 2 -> isolate(coordinator, random);
            default -> fence(coordinator);
        }
    }

    private void restartIn(SimNode node, long ms) {
        cluster.scheduler()
                .schedule(
                        ms,
                        () -> {
                            if (!node.isAlive()) {
                                node.start();
                            }
                        });
    }

    private void kill(SimNode node, SimRandom random) {
        if (node.isAlive()) {
            node.kill();
            restartIn(node, random.chance(0.3) ? 1 : random.between(10, 800));
        }
    }

    private void loseRack(SimNode member, SimRandom random) {
        var scenario = cluster.scenario();
        long ms = random.between(100, 2500);
        boolean isOnlyOutage = cluster.nodes().stream().allMatch(SimNode::isAlive);
        for (var node : cluster.nodes()) {
            if (isOnlyOutage && scenario.rackOf(node.id()).equals(scenario.rackOf(member.id()))) {
                node.kill();
                restartIn(node, ms);
            }
        }
    }

    private void loseData(SimNode node, SimRandom random, SimFault fault) {
        boolean keepsAcknowledgedRecords =
                cluster.scenario().flushesBeforeAck() && fault == SimFault.POWER_LOSS;
        if (!node.isAlive() || !(keepsAcknowledgedRecords || canLoseData(node.id()))) {
            return;
        }
        Arrays.fill(mayLackData[node.id()], true);
        switch (fault) {
            case TRUNCATION -> node.truncateLogs();
            case DISK_LOSS -> node.loseDisk();
            default -> node.losePower();
        }
        if (cluster.scenario().faultIntervalsMs().containsKey(SimFault.CRASH_LOOP)
                && random.chance(0.5)) {
            // The node may crash again before it has reported the loss.
            crashLoop(node, random, 2);
        } else {
            restartIn(node, random.chance(0.3) ? 1 : random.between(10, 800));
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

    private void shutDown(SimNode node, SimRandom random) {
        if (node.isAlive()) {
            long incarnation = node.incarnation();
            Runnable stop =
                    () -> {
                        if (node.isRunning(incarnation)) {
                            node.shutDownCleanly();
                            restartIn(node, random.between(1, 500));
                        }
                    };
            node.beginShutdown(stop);
            // The controlled shutdown times out.
            cluster.scheduler()
                    .schedule(random.between(20, 600), () -> node.deliver(incarnation, stop));
        }
    }

    private void cutLink(int source, SimRandom random) {
        int others = cluster.scenario().nodes() - 1;
        int target = 1 + (source + random.below(others)) % cluster.scenario().nodes();
        boolean bothWays = random.chance(0.5);
        long ms = random.between(20, 1500);
        boolean breaks = random.chance(0.5);
        cluster.network().cut(source, target);
        if (bothWays) {
            cluster.network().cut(target, source);
        }
        cluster.scheduler()
                .schedule(
                        ms,
                        () -> {
                            cluster.network().restore(source, target);
                            cluster.network().restore(target, source);
                        });
        for (var stream : List.copyOf(cluster.streams())) {
            int follower = stream.source().id();
            int leader = stream.target().id();
            boolean usesLink =
                    (follower == source && leader == target)
                            || (follower == target && leader == source);
            if (breaks && usesLink) {
                stream.breakIn(random.between(10, 1000), random.between(10, 1000));
            }
        }
    }

    private void isolate(SimNode node, SimRandom random) {
        node.setIsolated(true);
        cluster.scheduler().schedule(random.between(20, 1500), () -> node.setIsolated(false));
    }

    private void breakStream(SimRandom random) {
        var streams = cluster.streams();
        if (!streams.isEmpty()) {
            streams.get(random.below(streams.size())).breakIn(random.below(300), random.below(300));
        }
    }

    private void fence(SimNode node) {
        var nodeImage = cluster.metadata().latestImage().node(node.id());
        cluster.metadata().submit(new FenceNode(node.id(), nodeImage.nodeEpoch()));
    }

    /// Starts or cancels a reassignment. Cancelling or replacing a reassignment removes replicas
    /// that it has added to the ISR, which may leave the acknowledged records on fewer than
    /// `min.insync.replicas` nodes. Scenarios that lose data therefore let a reassignment finish.
    private void reassign(SimRandom random) {
        int partition = random.below(cluster.scenario().logCount());
        if (cluster.scenario().mayLoseData() && cluster.partition(partition).reassigning()) {
            return;
        }
        var target =
                random.chance(0.2) ? null : SimCluster.randomReplicas(cluster.scenario(), random);
        var reassignment =
                new Reassignment(
                        cluster.topicOf(partition), cluster.partitionOf(partition), target);
        cluster.metadata()
                .submit(
                        new AlterReassignments(
                                List.of(reassignment),
                                cluster.scenario().hasBalancer() && random.chance(0.3)));
    }

    /// Recreates the topic. If the only in-sync replica of a new partition loses its disk, the
    /// partition stays leaderless forever. Scenarios that lose data therefore recreate the topic
    /// only while all nodes are online.
    private void recreateTopic(SimRandom random) {
        var image = cluster.metadata().latestImage();
        boolean allOnline = true;
        for (var node : cluster.nodes()) {
            var nodeImage = image.node(node.id());
            allOnline &=
                    node.isAlive()
                            && !nodeImage.fenced()
                            && nodeImage.incarnation().equals(node.incarnationId());
        }
        if (allOnline || !cluster.scenario().mayLoseData()) {
            cluster.recreateTopic(random);
        }
    }

    /// Triggers an unclean election for leaderless partitions if the scenario allows it, as an
    /// operator would.
    void electUncleanLeadersIfAllowed() {
        boolean leaderless = false;
        for (var topic : cluster.metadata().latestImage().topics()) {
            for (var partition : topic.partitions()) {
                leaderless |= partition.leader() == PartitionImage.NO_LEADER;
            }
        }
        if (leaderless && cluster.scenario().allowsUncleanElections()) {
            cluster.metadata().submit(new ElectLeaders(ElectionType.UNCLEAN, null));
        }
    }

    /// Stops injecting faults and ends the active ones.
    void heal() {
        healed = true;
        swapEnds.forEach(Runnable::run);
        swapEnds.clear();
        timedFaults.endAll();
        cluster.network().heal();
        cluster.metadata().heal();
        cluster.deleteShortLivedTopic();
        for (var node : cluster.nodes()) {
            node.resume();
            node.setIsolated(false);
            node.setClock(1, 0);
            node.disk().repair();
            if (!node.isAlive()) {
                node.start();
            }
        }
    }
}
