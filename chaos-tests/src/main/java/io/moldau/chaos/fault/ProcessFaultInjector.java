package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterControl;
import io.moldau.chaos.run.ParallelTasks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Injects process faults: kills, pauses and restarts.
final class ProcessFaultInjector {
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofSeconds(60);
    private static final int CLOCK_SKEW_MS_MAX = 600_000;

    private ProcessFaultInjector() {}

    private interface NodeAction {
        void run(Set<Integer> ids) throws Exception;
    }

    /// Runs an action on the target nodes that no other fault is using.
    private static void onAvailableTargets(ActiveFault fault, NodeAction action) throws Exception {
        var context = fault.context();
        var ids = context.reserve(context.resolveTarget(fault.planned().target(), fault.random()));
        try {
            fault.start(ActiveFault.describeNodes(ids) + role(fault.planned().target()), ids);
            action.run(ids);
        } finally {
            context.release(ids);
        }
    }

    private static String role(FaultTarget target) {
        return switch (target) {
            case LEADER -> ", a leader";
            case CONTROLLER -> ", the controller";
            case ONE, MINORITY, MAJORITY, ALL, FOLLOWER -> "";
        };
    }

    private static void stopAndRestart(
            ActiveFault fault, Set<Integer> ids, Consumer<Integer> stopAction) throws Exception {
        var nodes = fault.context().nodes();
        try {
            ParallelTasks.forEach(ids, stopAction);
            fault.awaitDurationAndLiveness();
        } finally {
            ParallelTasks.forEach(ids, nodes::start);
        }
    }

    static void kill(ActiveFault fault) throws Exception {
        onAvailableTargets(fault, ids -> stopAndRestart(fault, ids, fault.context().nodes()::kill));
    }

    static void term(ActiveFault fault) throws Exception {
        onAvailableTargets(fault, ids -> stopAndRestart(fault, ids, id -> stop(fault, id)));
    }

    /// Stops a node with SIGTERM. Controlled shutdown may time out if no other node can take over
    /// leadership, so an error is only added to the report and does not fail the run.
    static void stop(ActiveFault fault, int id) {
        try {
            fault.context().nodes().stop(id);
        } catch (IllegalStateException e) {
            synchronized (fault) {
                fault.addDetail("node %s: %s".formatted(id, firstLine(e)));
            }
        }
    }

    static String firstLine(Exception failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }

    static void pause(ActiveFault fault) throws Exception {
        onAvailableTargets(
                fault,
                ids -> {
                    var nodes = fault.context().nodes();
                    try {
                        ParallelTasks.forEach(ids, nodes::pause);
                        fault.awaitDurationAndLiveness();
                    } finally {
                        ParallelTasks.forEach(ids, nodes::resume);
                    }
                });
    }

    static void rollingRestart(ActiveFault fault) throws Exception {
        onAvailableTargets(
                fault,
                ids -> {
                    for (int id : ids) {
                        if (!fault.context().isStopped()) {
                            restartCleanly(fault, id);
                        }
                    }
                });
    }

    private static void restartCleanly(ActiveFault fault, int id) throws InterruptedException {
        ClusterControl nodes = fault.context().nodes();
        try {
            stop(fault, id);
        } finally {
            nodes.start(id);
        }
        if (!fault.context().monitor().awaitInSync(IN_SYNC_TIMEOUT)) {
            fault.addDetail(
                    "replicas not in sync %s s after restarting node %s"
                            .formatted(IN_SYNC_TIMEOUT.toSeconds(), id));
        }
    }

    /// Restarts the nodes with a skewed clock, and restarts them again to revert the fault.
    static void skewClock(ActiveFault fault) throws Exception {
        var cluster = fault.context().managedCluster();
        onAvailableTargets(
                fault,
                ids -> {
                    long sign = fault.random().nextBoolean() ? 1 : -1;
                    long skewMs = sign * (1_000 + fault.random().nextInt(CLOCK_SKEW_MS_MAX));
                    fault.addDetail("clock skewed by %s s".formatted(skewMs / 1000));
                    for (long offsetMs : List.of(skewMs, 0L)) {
                        for (int id : ids) {
                            try {
                                stop(fault, id);
                            } finally {
                                cluster.start(id, offsetMs);
                            }
                        }
                        if (offsetMs != 0) {
                            fault.awaitDuration();
                        }
                    }
                });
    }
}
