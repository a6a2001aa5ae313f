package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.log.LogConfig;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Changes topic, cluster-wide and per-node configurations, and checks that the nodes apply them.
public final class SimAdmin {
    private static final String MIN_ISR = SimCluster.MIN_ISR;
    private static final String RETENTION_BYTES = "retention.bytes";
    private static final String RETENTION_MS = "retention.ms";

    /// The default, which disables size-based retention.
    private static final String DEFAULT_RETENTION_BYTES = "-1";

    private static final String DEFAULT_RETENTION_MS = "604800000";

    /// The minimum age of every record, on any node's clock.
    private static final long RECORD_AGE_MS = 900_000;

    private final SimCluster cluster;

    public SimAdmin(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Changes `min.insync.replicas`. Topic and cluster-wide values never go below the scenario's
    /// value. A per-node value does, and must have no effect, because leader elections use the
    /// value that all nodes share.
    public void changeMinIsr(SimRandom random) {
        var value =
                Long.toString(
                        random.between(cluster.scenario().minIsr(), cluster.scenario().replicas()));
        switch (random.below(4)) {
            case 0 -> change(topicResource(), ConfigChange.delete(MIN_ISR));
            case 1 -> change(clusterResource(), ConfigChange.set(MIN_ISR, value));
            case 2 -> change(nodeResource(random), ConfigChange.set(MIN_ISR, "1"));
            default -> change(topicResource(), ConfigChange.set(MIN_ISR, value));
        }
    }

    /// Sets or deletes a size-based or time-based retention limit. About half of the time-based
    /// limits expire all records.
    public void changeRetention(SimRandom random) {
        boolean bySize = random.chance(0.7);
        var name = bySize ? RETENTION_BYTES : RETENTION_MS;
        long value = bySize ? random.between(0, 20_000) : random.between(1, 2 * RECORD_AGE_MS);
        boolean deletes = random.chance(0.4);
        int scope = random.below(3);
        var resource =
                scope == 0
                        ? topicResource()
                        : scope == 1 ? clusterResource() : nodeResource(random);
        var configName = scope == 0 ? name : "log." + name;
        change(
                resource,
                deletes
                        ? ConfigChange.delete(configName)
                        : ConfigChange.set(configName, Long.toString(value)));
    }

    /// Sets or deletes `write.caching` for the topic, the cluster or a node.
    public void changeCaching(SimRandom random) {
        int scope = random.below(3);
        var resource =
                scope == 0
                        ? topicResource()
                        : scope == 1 ? clusterResource() : nodeResource(random);
        var name = (scope == 0 ? "" : "log.") + LogConfig.WRITE_CACHING;
        change(
                resource,
                random.chance(0.3)
                        ? ConfigChange.delete(name)
                        : ConfigChange.set(name, Boolean.toString(random.chance(0.6))));
    }

    private void change(ConfigResource resource, ConfigChange change) {
        cluster.metadata().submit(new AlterConfigs(resource, List.of(change), false));
    }

    private static ConfigResource topicResource() {
        return new ConfigResource(ConfigResource.Type.TOPIC, Scenario.TOPIC);
    }

    private static ConfigResource clusterResource() {
        return new ConfigResource(ConfigResource.Type.BROKER, "");
    }

    private ConfigResource nodeResource(SimRandom random) {
        return nodeResource(cluster.randomNode(random).id());
    }

    private static ConfigResource nodeResource(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }

    /// Describes a node that has not applied the configuration yet, or returns null if all nodes
    /// have.
    public @Nullable String unmetCondition() {
        for (int number = 0; number < cluster.scenario().partitions(); number++) {
            var partition = cluster.partition(number);
            int minIsr = cluster.node(partition.leader()).replica(number).minIsr();
            if (!Integer.toString(minIsr).equals(minIsr())) {
                return "node %s leads partition %s with min.insync.replicas %s, but the configured value is %s"
                        .formatted(partition.leader(), number, minIsr, minIsr());
            }
            for (int id : partition.replicas()) {
                var effective = cluster.node(id).replica(number).logConfig();
                if (effective == null || !hasExpectedRetention(id, effective)) {
                    return "node %s has not applied the retention configuration of partition %s"
                            .formatted(id, number);
                }
            }
        }
        return null;
    }

    private boolean hasExpectedRetention(int node, LogConfig effective) {
        return retention(node, RETENTION_BYTES, DEFAULT_RETENTION_BYTES)
                        .equals(Long.toString(effective.retentionBytes()))
                && retention(node, RETENTION_MS, DEFAULT_RETENTION_MS)
                        .equals(Long.toString(effective.retentionMs()));
    }

    private String minIsr() {
        return valueOf(topicResource(), MIN_ISR, valueOf(clusterResource(), MIN_ISR, "null"));
    }

    private String retention(int node, String name, String fallback) {
        var clusterValue = valueOf(clusterResource(), "log." + name, fallback);
        var nodeValue = valueOf(nodeResource(node), "log." + name, clusterValue);
        return valueOf(topicResource(), name, nodeValue);
    }

    private String valueOf(ConfigResource resource, String name, String fallback) {
        return cluster.latestImage().configs(resource).getOrDefault(name, fallback);
    }
}
