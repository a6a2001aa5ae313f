package io.moldau.chaos.sim;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// Injects faults that lose no data and last for a given time.
final class TimedFaults {
    /// A slow node or disk is stopped this many times as long as it runs.
    private static final int SLOWDOWN = 9;

    private final SimCluster cluster;

    /// The actions that end the active faults.
    private final List<Runnable> endings = new ArrayList<>();

    private boolean ended;

    TimedFaults(SimCluster cluster) {
        this.cluster = cluster;
    }

    void inject(SimFault fault, SimNode node, long durationMs, SimRandom random) {
        long endMs = cluster.scheduler().nowMs() + durationMs;
        switch (fault) {
            case HUNG_DISK -> node.hangDisk(durationMs);
            case HUNG_METADATA_DISK -> node.hangMetadataDisk(durationMs);
            case SLOW_WRITES -> slowDown(node::hangDisk, writeMs(random), endMs);
            case SLOW_NODE -> slowDown(node::pause, stopMs(random), endMs);
            case SLOW_CLUSTER -> slowDownAll(endMs, random);
            case LOW_DISK -> {
                node.disk().fillToLowLevel();
                endIn(durationMs, node.disk()::repair);
            }
            case VANISHED_MACHINE -> vanish(node, durationMs);
            case KILL, RACK_LOSS -> {
                for (var affected : affectedNodes(cluster, fault, node)) {
                    affected.kill();
                    endIn(durationMs, affected::start);
                }
            }
            case ISOLATION -> {
                node.setIsolated(true);
                endIn(durationMs, () -> node.setIsolated(false));
            }
            default -> throw new IllegalArgumentException(fault + " has no duration");
        }
    }

    /// Returns the nodes that are not healthy during a fault that is injected at the given node.
    static List<SimNode> affectedNodes(SimCluster cluster, SimFault fault, SimNode node) {
        var scenario = cluster.scenario();
        var rack = scenario.rackOf(node.id());
        return switch (fault) {
            case SLOW_CLUSTER -> cluster.nodes();
            case RACK_LOSS ->
                    cluster.nodes().stream()
                            .filter(other -> scenario.rackOf(other.id()).equals(rack))
                            .toList();
            default -> List.of(node);
        };
    }

    /// Draws how long a slow node stops at a time. It is long enough to count as a delay, and too
    /// short for its session to expire.
    private long stopMs(SimRandom random) {
        var controller = cluster.controller();
        return random.between(
                controller.healthSettings().slowThresholdMs() * 5 / 4,
                controller.sessionTimeoutMs() / 2);
    }

    /// Draws how long a write to a slow disk takes. Heartbeats only sample the wait, so it is
    /// several times the shortest delay that counts.
    private long writeMs(SimRandom random) {
        var settings = cluster.controller().healthSettings();
        return random.between(3 * settings.slowThresholdMs(), settings.stallTimeoutMs() * 5 / 4);
    }

    private void slowDown(LongConsumer stop, long stopMs, long endMs) {
        long remainingMs = endMs - cluster.scheduler().nowMs();
        if (remainingMs > 0 && !ended) {
            stop.accept(Math.min(stopMs, remainingMs));
            cluster.schedule(
                    stopMs + Math.max(1, stopMs / SLOWDOWN), () -> slowDown(stop, stopMs, endMs));
        }
    }

    /// The nodes either run at the same times, as on a machine that is suspended, or at different
    /// times, as when they compete for its cores.
    private void slowDownAll(long endMs, SimRandom random) {
        long stopMs = stopMs(random);
        boolean inStep = random.chance(0.3);
        for (var node : cluster.nodes()) {
            cluster.schedule(
                    inStep ? 0 : random.between(0, stopMs),
                    () -> slowDown(node::pause, stopMs, endMs));
        }
    }

    /// The node responds to nothing, and its peers' connections are reset only when it is back.
    private void vanish(SimNode node, long durationMs) {
        long incarnation = node.incarnation();
        node.pause(durationMs);
        endIn(
                durationMs,
                () -> {
                    if (node.isRunning(incarnation)) {
                        node.kill();
                        node.start();
                    }
                });
    }

    private void endIn(long ms, Runnable ending) {
        endings.add(ending);
        cluster.schedule(
                ms,
                () -> {
                    if (endings.remove(ending)) {
                        ending.run();
                    }
                });
    }

    /// Ends the active faults early. The caller resumes the nodes.
    void endAll() {
        ended = true;
        endings.forEach(Runnable::run);
        endings.clear();
    }
}
