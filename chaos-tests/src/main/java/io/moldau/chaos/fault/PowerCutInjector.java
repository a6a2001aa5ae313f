package io.moldau.chaos.fault;

import io.moldau.chaos.run.ParallelTasks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/// Cuts the power of all nodes. Two of them lose unsynced records, so one replica of each partition
/// still has all acknowledged records, and the history must show no loss. No node knows which.
@NullMarked
final class PowerCutInjector {
    private static final int NODES_WITH_LOSS = 2;
    private static final int START_DELAY_MS_MAX = 2_000;

    private PowerCutInjector() {}

    static void inject(ActiveFault fault) throws Exception {
        var context = fault.context();
        var ids = context.reserve(Set.copyOf(context.managedCluster().ids()));
        try {
            if (ids.size() < context.managedCluster().ids().size()) {
                throw new FaultSkippedException("another fault was using a node");
            }
            DiskFaultInjector.awaitPreconditions(fault);
            fault.start(ActiveFault.describeNodes(ids), ids);
            cut(fault, ids);
        } finally {
            context.release(ids);
        }
    }

    private static void cut(ActiveFault fault, Set<Integer> ids) throws Exception {
        var cluster = fault.context().managedCluster();
        var order = new ArrayList<>(new TreeSet<>(ids));
        Collections.shuffle(order, fault.random());
        var losing = order.subList(0, NODES_WITH_LOSS);
        var delaysMs = new HashMap<Integer, Integer>();
        order.forEach(id -> delaysMs.put(id, fault.random().nextInt(START_DELAY_MS_MAX)));
        try {
            // These end first. Otherwise they could acknowledge records that only they have.
            ParallelTasks.forEach(losing, cluster::kill);
            ParallelTasks.forEach(order.subList(NODES_WITH_LOSS, order.size()), cluster::kill);
            for (int id : order) {
                for (var directory : cluster.directories(id)) {
                    LogCorruptor.forgetBoot(directory);
                    if (losing.contains(id) && LogCorruptor.hasPartitions(directory)) {
                        fault.addDetail(
                                "node %s: %s"
                                        .formatted(
                                                id,
                                                LogCorruptor.loseUnsynced(
                                                        directory, fault.random())));
                    }
                }
            }
            fault.awaitDuration();
        } finally {
            ParallelTasks.forEach(
                    ids,
                    id -> {
                        LockSupport.parkNanos(
                                TimeUnit.MILLISECONDS.toNanos(delaysMs.getOrDefault(id, 0)));
                        cluster.start(id);
                    });
        }
    }
}
