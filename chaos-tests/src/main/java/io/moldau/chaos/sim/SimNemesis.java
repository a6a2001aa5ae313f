package io.moldau.chaos.sim;

import io.moldau.chaos.sim.client.SimAdmin;
import io.moldau.chaos.sim.cluster.NodePause;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.group.SimGroups;
import io.moldau.chaos.sim.world.Mark;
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
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Injects the faults of a scenario at times that are drawn from its seed.
final class SimNemesis {
    private static final Set<SimFault> INJECTED_ELSEWHERE =
            EnumSet.of(
                    SimFault.DELAY,
                    SimFault.LAG,
                    SimFault.COMMAND_LOSS,
                    SimFault.COMMAND_DUPLICATE,
                    SimFault.DROP,
                    SimFault.DUPLICATE,
                    SimFault.STORE_FAILURE,
                    SimFault.STORE_CORRUPTION);

    private final SimCluster cluster;
    private final SimGroups groups;
    private final SimAdmin admin;
    private final SimTiering tiering;
    private final TimedFaults timedFaults;
    private final ProcessFaults processFaults;
    private final DataLossFaults dataLossFaults;
    private boolean healed;

    SimNemesis(SimCluster cluster, SimGroups groups, SimAdmin admin, SimTiering tiering) {
        this.tiering = tiering;
        this.cluster = cluster;
        this.groups = groups;
        this.admin = admin;
        timedFaults = new TimedFaults(cluster);
        var scenario = cluster.scenario();
        processFaults = new ProcessFaults(cluster, () -> healed);
        dataLossFaults = new DataLossFaults(cluster, processFaults);
        for (var fault : scenario.faults()) {
            schedule(fault, new SimRandom(scenario.seed(), fault.name().hashCode()));
        }
        if (scenario.switchesCaching()) {
            switchCaching(new SimRandom(scenario.seed(), 12_603));
        }
    }

    private void switchCaching(SimRandom random) {
        if (!healed) {
            admin.changeCaching(random);
            cluster.schedule(random.between(20, 600), () -> switchCaching(random));
        }
    }

    private void schedule(SimFault fault, SimRandom random) {
        long intervalMs = cluster.scenario().faultIntervalsMs().get(fault);
        cluster.schedule(
                random.between(intervalMs / 3, intervalMs * 2),
                () -> {
                    if (!healed) {
                        inject(fault, random);
                        schedule(fault, random);
                    }
                });
    }

    private void inject(SimFault fault, SimRandom random) {
        var node = cluster.randomNode(random);
        int code = fault.name().hashCode();
        cluster.scheduler()
                .recordEvent(10, code, node.id(), 0, () -> fault + " at node " + node.id());
        if (!INJECTED_ELSEWHERE.contains(fault)) {
            cluster.onFaultInjected(fault);
        }
        switch (fault) {
            case KILL -> processFaults.kill(node, random);
            case POWER_LOSS, TRUNCATION, DISK_LOSS -> dataLossFaults.loseData(node, random, fault);
            case POWER_CUT -> dataLossFaults.cutPower(random);
            case SHUTDOWN -> processFaults.shutDown(node, random);
            case PAUSE -> pause(node, random);
            case PARTITION -> cutLink(node.id(), random);
            case ISOLATION -> isolate(node, random);
            case STREAM_FAILURE -> breakStream(random);
            case DELAY, LAG, COMMAND_LOSS, COMMAND_DUPLICATE, DROP, DUPLICATE -> {} // In transit.
            case STORE_FAILURE, STORE_CORRUPTION -> {} // In each request.
            case STORE_DELAY -> cluster.store().slowDown(random.between(20, 800));
            case STORE_OUTAGE -> cluster.store().makeUnreachable(random.between(20, 600));
            case LOCAL_RETENTION -> tiering.changeSettings(random);
            case TIERING_DISABLED -> tiering.disableTemporarily(random);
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
            case CRASH_LOOP -> processFaults.crashLoop(node, random, random.between(2, 6));
            case FAILED_SYNC -> dataLossFaults.failSyncs(node, random);
            case SWAPPED_DISK -> dataLossFaults.swapDisk(node, random);
            case BIT_ROT -> dataLossFaults.injectBitRot(node, random);
            case FULL_DISK -> dataLossFaults.fillDisk(node, random);
            case SLOW_DISK -> node.slowDisk(random.between(100, 2000));
            case HUNG_DISK,
                    SLOW_WRITES,
                    HUNG_METADATA_DISK,
                    LOW_DISK,
                    SLOW_NODE,
                    SLOW_CLUSTER,
                    VANISHED_MACHINE ->
                    timedFaults.inject(fault, node, random.between(20, 1500), random);
            case RACK_LOSS -> processFaults.loseRack(node, random);
            case SNAPSHOT -> installSnapshot(node, random);
            case COORDINATOR -> injectCoordinatorFault(coordinator(random), random);
            case MEMBER_CRASH, MEMBER_PAUSE, MEMBER_LEAVE ->
                    groups.injectMemberFault(fault, random);
        }
    }

    private static void pause(SimNode node, SimRandom random) {
        var triggers = NodePause.Trigger.values();
        node.pauseAt(
                triggers[random.below(triggers.length)],
                random.between(20, 1200),
                random.chance(0.3) ? 0 : random.between(1, 60));
    }

    private void deleteRecords(SimNode node, SimRandom random) {
        int partition = random.below(cluster.scenario().partitions());
        node.deliverToBroker(broker -> broker.deleteRecords(partition));
    }

    /// Isolates the node from the quorum for a while, and then lets it catch up from a snapshot.
    private void installSnapshot(SimNode node, SimRandom random) {
        node.setIsolated(true);
        cluster.schedule(
                random.between(50, 800),
                () -> {
                    long incarnation = node.incarnation();
                    node.deliver(incarnation, () -> groups.installSnapshot(node));
                    node.setIsolated(false);
                });
    }

    /// Returns null if the chosen role has no holder.
    private @Nullable SimNode coordinator(SimRandom random) {
        var transactions = cluster.latestImage().partition(Scenario.TRANSACTIONS_TOPIC, 0);
        if (cluster.scenario().groups() > 0 && (transactions == null || random.chance(0.7))) {
            return groups.coordinator(random);
        }
        return transactions == null || transactions.leader() == PartitionImage.NO_LEADER
                ? null
                : cluster.node(transactions.leader());
    }

    private void injectCoordinatorFault(SimNode coordinator, SimRandom random) {
        if (coordinator == null) {
            return;
        }
        switch (random.below(4)) {
            case 0 -> processFaults.kill(coordinator, random);
            case 1 -> pause(coordinator, random);
            case 2 -> isolate(coordinator, random);
            default -> fence(coordinator);
        }
    }

    void onImage(ClusterImage image) {
        dataLossFaults.onImage(image);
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
        cluster.schedule(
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
        cluster.schedule(random.between(20, 1500), () -> node.setIsolated(false));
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
        boolean manual = cluster.scenario().hasBalancer() && random.chance(0.3);
        cluster.metadata().submit(new AlterReassignments(List.of(reassignment), manual));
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
    /// operator would. In any scenario, the operator accepts the loss of a partition's only log.
    void electUncleanLeadersIfAllowed() {
        boolean leaderless = false;
        for (var topic : cluster.metadata().latestImage().topics()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == PartitionImage.NO_LEADER) {
                    leaderless = true;
                    cluster.context()
                            .mark(
                                    Mark.STREAMS_TOPIC_IS_LEADERLESS,
                                    topic.name().endsWith("-changelog")
                                            && partition.elr().isEmpty()
                                            && cluster.scenario().allowsUncleanElections());
                }
            }
        }
        if (leaderless && cluster.scenario().allowsUncleanElections()) {
            cluster.metadata().submit(new ElectLeaders(ElectionType.UNCLEAN, null));
        } else if (leaderless) {
            acceptLossOfOnlyLogs();
        }
    }

    /// The topics of a streams group have one replica, also in a scenario that destroys disks.
    private void acceptLossOfOnlyLogs() {
        ElectLeaders.unclean(
                        cluster.metadata().latestImage().topics(),
                        (topic, index) -> {
                            var partition = topic.partitions().get(index);
                            return partition.originalReplicaCount() == 1
                                    && partition.awaitsMissingLog();
                        })
                .ifPresent(election -> {
                    cluster.context().mark(Mark.LOSS_OF_ONLY_LOG_IS_ACCEPTED, true);
                    cluster.metadata().submit(election);
                });
    }

    /// Stops injecting faults and ends the active ones.
    void heal() {
        healed = true;
        dataLossFaults.endSwaps();
        timedFaults.endAll();
        cluster.network().heal();
        cluster.metadata().heal();
        cluster.deleteShortLivedTopic();
        tiering.heal();
        for (var node : cluster.nodes()) {
            node.resume();
            node.setIsolated(false);
            node.setClock(1, 0);
            node.disk().repair();
            node.startIfDown();
        }
    }
}
