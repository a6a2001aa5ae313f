package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.NodeLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.ElectionType;

/// Prepares a healthy cluster for a fault of the family [FaultKind.Family#AVAILABILITY], and
/// selects its node. Such a fault is the only one of its episode that uses nodes, so it reserves
/// none.
final class FaultPreparation {
    private static final int CONTROLLER_RESTARTS_MAX = 4;
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofSeconds(60);

    private FaultPreparation() {}

    /// A selected node.
    ///
    /// @param role its role in the metadata quorum at the time of the selection
    record Node(int id, String role) {
        String description() {
            return "node %s, %s".formatted(id, role);
        }
    }

    /// Waits until the cluster is healthy, and gives leadership back to the nodes that earlier
    /// faults restarted, so that every node leads partitions.
    static void prepare(ActiveFault fault) throws IOException, InterruptedException {
        var context = fault.context();
        var _ = context.managedCluster();
        if (!context.liveness().isEnabled()) {
            throw new FaultSkippedException("the upgrade is not finalized");
        }
        DiskFaultInjector.awaitPreconditions(fault);
        var election = context.monitor().admin().electLeaders(ElectionType.PREFERRED, null);
        var _ = ClusterMonitor.awaitResult(election.partitions());
    }

    /// Prepares the cluster and selects a node with a certain layout. If no such node has the
    /// planned role, the controller is restarted, up to a few times, to elect another one.
    static Node selectNode(ActiveFault fault, Predicate<NodeLayout> layout)
            throws IOException, InterruptedException {
        var context = fault.context();
        var cluster = context.managedCluster();
        var candidates = new ArrayList<>(cluster.ids());
        candidates.removeIf(id -> !layout.test(cluster.layout(id)));
        Collections.shuffle(candidates, fault.random());
        boolean wantsController = fault.planned().target() == FaultTarget.CONTROLLER;

        prepare(fault);
        if (fault.planned().target() == FaultTarget.ONE) {
            return node(candidates.getFirst(), context.monitor().controller().orElse(-1));
        }
        if (moveController(fault, id -> hasTarget(candidates, id, wantsController))) {
            prepare(fault);
        }
        int controller = context.monitor().controller().orElse(-1);
        int id =
                candidates.stream()
                        .filter(candidate -> (candidate == controller) == wantsController)
                        .findFirst()
                        .orElse(candidates.getFirst());
        return node(id, controller);
    }

    private static Node node(int id, int controller) {
        return new Node(id, id == controller ? "the controller" : "not the controller");
    }

    private static boolean hasTarget(
            List<Integer> candidates, int controller, boolean wantsController) {
        return candidates.stream().anyMatch(id -> (id == controller) == wantsController);
    }

    /// @return true if a node was restarted
    private static boolean moveController(ActiveFault fault, Predicate<Integer> isSuitable)
            throws InterruptedException {
        var context = fault.context();
        int restarts = 0;
        for (; restarts < CONTROLLER_RESTARTS_MAX && !context.isStopped(); restarts++) {
            var controller = context.monitor().controller();
            if (controller.isEmpty() || isSuitable.test(controller.getAsInt())) {
                break;
            }
            try {
                ProcessFaultInjector.stop(fault, controller.getAsInt());
            } finally {
                context.nodes().start(controller.getAsInt());
            }
            var _ = context.monitor().awaitInSync(IN_SYNC_TIMEOUT);
        }
        return restarts > 0;
    }

    /// Returns a random log directory of a node that has partitions of the workload, if one has.
    static Path selectLogDirectory(ActiveFault fault, int id) throws IOException {
        var cluster = fault.context().managedCluster();
        var directories = new ArrayList<>(cluster.layout(id).logs());
        Collections.shuffle(directories, fault.random());
        for (var directory : directories) {
            if (LogCorruptor.hasPartitions(cluster.hostPath(id, directory))) {
                return directory;
            }
        }
        return directories.getFirst();
    }

    /// Reports what the cluster has done about a node.
    static void addRoles(ActiveFault fault, int id) {
        var partitions = fault.context().monitor().latest().partitions();
        fault.addDetail(
                "the node was left with %s leaders and %s in-sync replicas"
                        .formatted(
                                partitions.stream().filter(p -> p.leaderId() == id).count(),
                                partitions.stream().filter(p -> p.isr().contains(id)).count()));
    }
}
