package io.moldau.chaos.fault;

import io.moldau.chaos.agent.DiskImpairment;
import io.moldau.chaos.timeline.ClusterSample;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Kills a node while all disks are above the balancer's limit, and makes its replicas due for
/// restoring within seconds. The balancer must not add a replica to any disk. It has a node to add
/// one to only if there are more nodes than replicas.
final class FullRestoreInjector {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "balancer.enable", "true",
                    "balancer.disk.limit.percent", "85",
                    "balancer.interval.ms", "500",
                    "balancer.restore.after.ms", "2000");

    private static final int FREE_DIVISOR = 10;

    /// In which the nodes measure their disks, and moves that were planned before that start.
    private static final long SETTLE_MS = 4_000;

    private FullRestoreInjector() {}

    static void inject(ActiveFault fault) throws IOException, InterruptedException {
        var context = fault.context();
        var cluster = context.managedCluster();
        var node = FaultPreparation.selectNode(fault, _ -> true);
        var settings = TemporarySettings.ofAllNodes(context.monitor(), SETTINGS);
        var impairments = new ArrayList<Closeable>();
        try {
            for (int id : cluster.ids()) {
                var full = DiskImpairment.withUsableBytes(cluster.diskBytes(id) / FREE_DIVISOR);
                impairments.add(cluster.impairDisk(id, cluster.layout(id).root(), full));
            }
            context.sleep(SETTLE_MS / 2);
            settings.apply();
            context.sleep(SETTLE_MS / 2);
            fault.start(node.description(), Set.of(node.id()));
            killAndWatch(fault, node.id());
        } finally {
            try {
                settings.remove();
            } finally {
                for (var impairment : impairments) {
                    impairment.close();
                }
            }
        }
    }

    private static void killAndWatch(ActiveFault fault, int id) throws InterruptedException {
        var context = fault.context();
        var before = context.monitor().refresh().orElseGet(context.monitor()::latest);
        try {
            context.nodes().kill(id);
            fault.awaitDurationAndLiveness();
            var added = addedReplicas(before, context.monitor().latest());
            if (!added.isEmpty()) {
                fault.addViolation(
                        "the balancer added replicas to disks above its limit: " + added);
            }
        } finally {
            context.nodes().start(id);
        }
    }

    private static Set<String> addedReplicas(ClusterSample before, ClusterSample after) {
        var added = replicas(after);
        added.removeAll(replicas(before));
        return added;
    }

    private static Set<String> replicas(ClusterSample sample) {
        var replicas = new TreeSet<String>();
        for (var partition : sample.partitions()) {
            partition.replicas().forEach(id -> replicas.add(partition.name() + " on node " + id));
        }
        return replicas;
    }
}
