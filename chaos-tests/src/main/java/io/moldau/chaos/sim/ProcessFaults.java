package io.moldau.chaos.sim;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.function.BooleanSupplier;

/// Stops nodes, and starts them again later.
///
/// @param isHealed returns true once no further faults may be injected
record ProcessFaults(SimCluster cluster, BooleanSupplier isHealed) {
    void kill(SimNode node, SimRandom random) {
        if (node.isAlive()) {
            node.kill();
            restartIn(node, random.chance(0.3) ? 1 : random.between(10, 800));
        }
    }

    void restartIn(SimNode node, long ms) {
        cluster.schedule(ms, node::startIfDown);
    }

    void crashLoop(SimNode node, SimRandom random, long times) {
        if (node.isAlive()) {
            node.kill();
        }
        cluster.schedule(
                random.between(1, 40),
                () -> {
                    node.startIfDown();
                    if (times > 1 && !isHealed.getAsBoolean()) {
                        cluster.schedule(
                                random.between(1, 80), () -> crashLoop(node, random, times - 1));
                    }
                });
    }

    void loseRack(SimNode member, SimRandom random) {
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

    void shutDown(SimNode node, SimRandom random) {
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
            cluster.schedule(random.between(20, 600), () -> node.deliver(incarnation, stop));
        }
    }
}
