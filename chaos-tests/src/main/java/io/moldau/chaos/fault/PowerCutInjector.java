package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ParallelTasks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// Kills all nodes and makes them detect a reboot. The history must show no loss.
///
/// The logs of synced topics stay as they are, because the files of a killed node do not tell how
/// much of them was synced. Cached topics lose unsynced records on two nodes, so one replica of
/// each partition still has all acknowledged records. No node knows which.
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
            var cachedTopics = cachedTopics(context.monitor());
            fault.start(ActiveFault.describeNodes(ids), ids);
            cut(fault, ids, cachedTopics);
        } finally {
            context.release(ids);
        }
    }

    private static Set<String> cachedTopics(ClusterMonitor monitor) {
        var resources =
                monitor.topics().stream()
                        .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .toList();
        var configs =
                ClusterMonitor.awaitResult(monitor.admin().describeConfigs(resources).all())
                        .orElseThrow(() ->
                                new FaultSkippedException("the topics could not be described"));
        return configs.entrySet().stream()
                .filter(topic -> isCached(topic.getValue()))
                .map(topic -> topic.getKey().name())
                .collect(Collectors.toSet());
    }

    /// Returns true if a topic acknowledges unsynced records. So does a release that lacks
    /// `write.caching`.
    private static boolean isCached(Config topic) {
        return !has(topic, "write.caching", "false") && !has(topic, "flush.messages", "1");
    }

    private static boolean has(Config config, String name, String value) {
        var entry = config.get(name);
        return entry != null && value.equals(entry.value());
    }

    private static void cut(ActiveFault fault, Set<Integer> ids, Set<String> cachedTopics)
            throws Exception {
        var cluster = fault.context().managedCluster();
        var order = new ArrayList<>(new TreeSet<>(ids));
        Collections.shuffle(order, fault.random());
        var losing = order.subList(0, cachedTopics.isEmpty() ? 0 : NODES_WITH_LOSS);
        var delaysMs = new HashMap<Integer, Integer>();
        order.forEach(id -> delaysMs.put(id, fault.random().nextInt(START_DELAY_MS_MAX)));
        try {
            // These end first. Otherwise they could acknowledge records that only they have.
            ParallelTasks.forEach(losing, cluster::kill);
            ParallelTasks.forEach(order.subList(losing.size(), order.size()), cluster::kill);
            for (int id : order) {
                for (var directory : cluster.directories(id)) {
                    LogCorruptor.forgetBoot(directory);
                    if (losing.contains(id) && LogCorruptor.hasPartitions(directory)) {
                        var loss =
                                LogCorruptor.loseUnsynced(
                                        directory, cachedTopics::contains, fault.random());
                        fault.addDetail("node %s: %s".formatted(id, loss));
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
