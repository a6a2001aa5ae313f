package io.moldau.chaos.fault;

import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.run.ParallelTasks;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;

/// Injects faults of whole machines: one that is slow, and those that disappear.
final class MachineFaultInjector {
    private static final long RUNNING_MS = 100;
    private static final long PAUSED_MS = 900;

    private MachineFaultInjector() {}

    /// Lets a node run a tenth of the time, in pauses below the session timeout.
    static void slowDown(ActiveFault fault) throws IOException, InterruptedException {
        var context = fault.context();
        var node = FaultPreparation.selectNode(fault, _ -> true);
        fault.start(node.description(), Set.of(node.id()));
        fault.awaitDurationAndLiveness(() -> {
            context.nodes().pause(node.id());
            try {
                context.sleep(PAUSED_MS);
            } finally {
                context.nodes().resume(node.id());
            }
            context.sleep(RUNNING_MS);
        });
        FaultPreparation.addRoles(fault, node.id());
    }

    static void vanish(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, _ -> true);
        vanish(fault, node.description(), Set.of(node.id()));
    }

    static void loseRack(ActiveFault fault) throws IOException, InterruptedException {
        var cluster = fault.context().managedCluster();
        var rack = cluster.rack(FaultPreparation.selectNode(fault, _ -> true).id());
        var ids =
                cluster.ids().stream()
                        .filter(id -> cluster.rack(id).equals(rack))
                        .collect(Collectors.toSet());
        vanish(fault, "%s, %s".formatted(rack, ActiveFault.describeNodes(ids)), ids);
    }

    /// Neither peers nor clients receive a response or a reset until the nodes start again. The
    /// processes are paused meanwhile, because the kernel closes the sockets of a killed one.
    private static void vanish(ActiveFault fault, String description, Set<Integer> ids)
            throws InterruptedException {
        var cluster = fault.context().managedCluster();
        fault.start(description, ids);
        try (var _ = cluster.network().impairAround(ids, Impairment.PARTITION)) {
            try {
                ParallelTasks.forEach(ids, cluster::pause);
                fault.awaitDurationAndLiveness();
            } finally {
                ParallelTasks.forEach(ids, cluster::kill);
            }
        } finally {
            ParallelTasks.forEach(ids, cluster::startIfStopped);
        }
    }
}
