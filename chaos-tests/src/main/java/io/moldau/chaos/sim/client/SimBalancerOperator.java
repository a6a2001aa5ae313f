package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import java.util.List;

/// Drains nodes, pins partitions, changes the replication factor, pauses the balancer and fills
/// disks at random times.
public final class SimBalancerOperator {
    private static final int FULL_PERCENT = 90;

    private final SimCluster cluster;
    private final SimRandom random;
    private final long intervalMs;
    private boolean stopped;

    public SimBalancerOperator(SimCluster cluster) {
        this.cluster = cluster;
        random = new SimRandom(cluster.scenario().seed(), 97);
        intervalMs = random.between(200, 1500);
        if (cluster.scenario().hasBalancer()) {
            schedule();
        }
    }

    private void schedule() {
        cluster.schedule(
                random.between(intervalMs / 3, intervalMs),
                () -> {
                    if (!stopped) {
                        act();
                        schedule();
                    }
                });
    }

    private void act() {
        var scenario = cluster.scenario();
        int nodeId = 1 + random.below(scenario.nodes());
        var topicId = cluster.latestImage().topic(Scenario.TOPIC).id();
        if (scenario.hasNearlyFullDisks() && random.chance(0.5)) {
            cluster.nodes().forEach(node -> node.reportedDisk().shrinkTo(60 + random.below(25)));
        }
        switch (random.below(8)) {
            case 0, 1 -> submit(new BalancerCommand.StartDrain(Drain.of(nodeId)));
            case 2 -> {
                var drain = new Drain(nodeId, cluster.randomNode(random).id(), false, false);
                submit(new BalancerCommand.StartDrain(drain));
            }
            case 3 ->
                    cluster.latestImage().balancer().drains().keySet().stream()
                            .sorted()
                            .limit(1)
                            .forEach(id -> submit(new BalancerCommand.CancelDrain(id)));
            case 4 -> submit(new BalancerCommand.SetPaused(random.chance(0.4)));
            case 5 -> {
                var partitions = List.of(random.below(scenario.partitions()));
                submit(new BalancerCommand.SetPinned(topicId, partitions, random.chance(0.6)));
            }
            case 6 -> {
                // Removing a replica may leave acknowledged records on fewer nodes than the faults
                // that lose data assume.
                int factor = scenario.replicas() + (scenario.mayLoseData() ? 1 : random.below(2));
                submit(new BalancerCommand.SetReplicationFactor(topicId, factor));
            }
            default ->
                    cluster.node(nodeId)
                            .reportedDisk()
                            .setOtherFilesPercent(random.chance(0.6) ? FULL_PERCENT : 0);
        }
    }

    private void submit(BalancerCommand command) {
        cluster.metadata().submit(new ChangeBalancer(command));
    }

    /// Stops acting, and ends the pause and the shortage of space. Drains continue.
    public void stop() {
        stopped = true;
        if (cluster.scenario().hasBalancer()) {
            cluster.schedule(5, () -> submit(new BalancerCommand.SetPaused(false)));
            cluster.nodes().forEach(node -> node.reportedDisk().setOtherFilesPercent(0));
        }
    }
}
