package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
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
    private static final String NO_BYTES = "-1";

    private static final String A_WEEK = "604800000";

    /// The minimum age of every record, on any node's clock.
    private static final long ANCIENT_MS = 900_000;

    private final SimCluster cluster;

    public SimAdmin(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Changes `min.insync.replicas`. Topic and cluster-wide values never go below the scenario's
    /// value. A per-node value does, and must have no effect, because leader elections use the
    /// value that all nodes share.
    public void changeMinIsr(Luck luck) {
        var value = Long.toString(luck.between(cluster.mix().minIsr(), cluster.mix().replicas()));
        switch (luck.below(4)) {
            case 0 -> change(ofTopic(), ConfigChange.delete(MIN_ISR));
            case 1 -> change(ofAllNodes(), ConfigChange.set(MIN_ISR, value));
            case 2 -> change(ofNode(luck), ConfigChange.set(MIN_ISR, "1"));
            default -> change(ofTopic(), ConfigChange.set(MIN_ISR, value));
        }
    }

    /// Sets or deletes a size-based or time-based retention limit. About half of the time-based
    /// limits expire all records.
    public void changeRetention(Luck luck) {
        boolean bySize = luck.chance(0.7);
        var name = bySize ? RETENTION_BYTES : RETENTION_MS;
        long value = bySize ? luck.between(0, 20_000) : luck.between(1, 2 * ANCIENT_MS);
        boolean ends = luck.chance(0.4);
        int where = luck.below(3);
        var resource = where == 0 ? ofTopic() : where == 1 ? ofAllNodes() : ofNode(luck);
        var known = where == 0 ? name : "log." + name;
        change(
                resource,
                ends ? ConfigChange.delete(known) : ConfigChange.set(known, Long.toString(value)));
    }

    private void change(ConfigResource resource, ConfigChange change) {
        cluster.metadata().submit(new AlterConfigs(resource, List.of(change), false));
    }

    private static ConfigResource ofTopic() {
        return new ConfigResource(ConfigResource.Type.TOPIC, Mix.TOPIC);
    }

    private static ConfigResource ofAllNodes() {
        return new ConfigResource(ConfigResource.Type.BROKER, "");
    }

    private ConfigResource ofNode(Luck luck) {
        return ofNode(1 + luck.below(cluster.mix().nodes()));
    }

    private static ConfigResource ofNode(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }

    /// Describes a node that has not applied the configuration yet, or returns null if all nodes
    /// have.
    public @Nullable String unfinished() {
        for (int number = 0; number < cluster.mix().partitions(); number++) {
            var partition = cluster.partition(number);
            int minIsr = cluster.node(partition.leader()).replica(number).minIsr();
            if (!Integer.toString(minIsr).equals(minIsr())) {
                return "node %s leads partition %s with min.insync.replicas %s, but the configured value is %s"
                        .formatted(partition.leader(), number, minIsr, minIsr());
            }
            for (int id : partition.replicas()) {
                var inForce = cluster.node(id).replica(number).logConfig();
                if (inForce == null || !isFollowed(id, inForce)) {
                    return "node %s has not applied the retention configuration of partition %s"
                            .formatted(id, number);
                }
            }
        }
        return null;
    }

    private boolean isFollowed(int node, LogConfig inForce) {
        return retention(node, RETENTION_BYTES, NO_BYTES)
                        .equals(Long.toString(inForce.retentionBytes()))
                && retention(node, RETENTION_MS, A_WEEK)
                        .equals(Long.toString(inForce.retentionMs()));
    }

    private String minIsr() {
        var own = valueOf(ofTopic(), MIN_ISR);
        return own != null ? own : String.valueOf(valueOf(ofAllNodes(), MIN_ISR));
    }

    private String retention(int node, String name, String fallback) {
        var own = valueOf(ofTopic(), name);
        var ofNode = valueOf(ofNode(node), "log." + name);
        var ofAll = valueOf(ofAllNodes(), "log." + name);
        return own != null ? own : ofNode != null ? ofNode : ofAll != null ? ofAll : fallback;
    }

    private @Nullable String valueOf(ConfigResource resource, String name) {
        return cluster.metadata().newest().configs(resource).get(name);
    }
}
