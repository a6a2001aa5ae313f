package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The inputs to a partition change other than the partition itself: the registered nodes, the
/// state of an import, and two topic configurations. The partition's leader uses the same
/// configuration values.
///
/// @param configuredMinIsr `min.insync.replicas` of three or more replicas; see [#minIsr(int)]
/// @param derivesMinIsr whether nobody has chosen that value
/// @param uncleanElections `unclean.leader.election.enable`
/// @param countsAddingReplicas see [#countsAddingReplicas(ClusterImage)]
public record PartitionRules(
        Map<Integer, NodeImage> nodes,
        ImportImage kafkaImport,
        int configuredMinIsr,
        boolean derivesMinIsr,
        boolean uncleanElections,
        boolean countsAddingReplicas,
        int featureLevel) {
    /// The derived `min.insync.replicas` of three or more replicas.
    private static final int REPLICATED_MIN_ISR = 2;

    static final ConfigResource CLUSTER_DEFAULTS =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    /// Resolves each configuration from the topic's override, then the cluster-wide config, then
    /// the default.
    public static PartitionRules of(String topic, ClusterImage image) {
        return of(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)), image);
    }

    /// Returns the rules of a topic with these overrides.
    public static PartitionRules of(Map<String, String> overrides, ClusterImage image) {
        var minIsr = setting(overrides, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, image);
        var unclean = setting(overrides, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, image);
        boolean derivesMinIsr = derivesMinIsr(overrides, image);
        return new PartitionRules(
                image.nodes(),
                image.kafkaImport(),
                derivesMinIsr ? REPLICATED_MIN_ISR : parseMinIsr(minIsr),
                derivesMinIsr,
                Boolean.parseBoolean(unclean),
                countsAddingReplicas(image),
                image.featureLevel());
    }

    /// Returns true if the replicas that a reassignment is adding count toward the number of
    /// replicas, which caps `min.insync.replicas`. They do only below [FeatureLevel#BALANCER],
    /// where a partition with fewer replicas than that setting therefore rejects `acks=all` while
    /// it moves.
    public static boolean countsAddingReplicas(ClusterImage image) {
        return !image.supports(FeatureLevel.BALANCER);
    }

    /// Returns true if the cluster's `min.insync.replicas` is not chosen, but depends on the number
    /// of replicas.
    public static boolean hasDefaultMinIsr(ClusterImage image) {
        var entries = image.configs(CLUSTER_DEFAULTS);
        return entries.containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                ? StoredDefaults.hasMarkedMinIsr(entries)
                : image.supports(FeatureLevel.DERIVED_REPLICATION);
    }

    private static boolean derivesMinIsr(Map<String, String> overrides, ClusterImage image) {
        return image.supports(FeatureLevel.DERIVED_MIN_ISR)
                && !overrides.containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                && hasDefaultMinIsr(image);
    }

    /// Returns `min.insync.replicas` of a partition; the high watermark does not advance while the
    /// ISR is smaller. With two replicas, the default would reject writes whenever one of their
    /// nodes restarts.
    ///
    /// @param replicas without those that a reassignment is adding
    public int minIsr(int replicas) {
        boolean hasFew =
                replicas == 2 || (replicas == 1 && supports(FeatureLevel.DERIVED_REPLICATION));
        return derivesMinIsr && hasFew ? 1 : configuredMinIsr;
    }

    public int minIsr(PartitionImage partition) {
        return minIsr(partition.originalReplicaCount());
    }

    /// While the replication factor changes, returns the value of the partitions that have more
    /// replicas.
    public int minIsr(TopicImage topic) {
        return derivesMinIsr
                ? minIsr(
                        topic.partitions().stream()
                                .mapToInt(PartitionImage::originalReplicaCount)
                                .max()
                                .orElse(0))
                : configuredMinIsr;
    }

    /// Returns the configured value for a partition that the image lacks.
    public static int minIsrOf(TopicPartition name, ClusterImage image) {
        var rules = of(name.topic(), image);
        var partition = image.partition(name.topic(), name.partition());
        return partition == null ? rules.configuredMinIsr : rules.minIsr(partition);
    }

    private static @Nullable String setting(
            Map<String, String> overrides, String name, ClusterImage image) {
        var topicOverride = overrides.get(name);
        return topicOverride == null
                ? image.configs(CLUSTER_DEFAULTS).get(name)
                : topicOverride.strip();
    }

    /// Parses `min.insync.replicas`. The broker has validated it, but an invalid value still must
    /// not throw and yields the default.
    private static int parseMinIsr(@Nullable String value) {
        if (value == null || value.isEmpty() || value.length() > 9) {
            return 1;
        }
        int number = 0;
        for (int i = 0; i < value.length(); i++) {
            int digit = Character.digit(value.charAt(i), 10);
            if (digit < 0) {
                return 1;
            }
            number = number * 10 + digit;
        }
        return Math.max(1, number);
    }

    /// Returns true if the two sets of overrides differ in a configuration that affects partition
    /// changes.
    static boolean differ(Map<String, String> before, Map<String, String> after) {
        return differ(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, before, after)
                || differ(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, before, after);
    }

    private static boolean differ(
            String name, Map<String, String> before, Map<String, String> after) {
        return !Objects.equals(before.get(name), after.get(name));
    }

    boolean supports(FeatureLevel feature) {
        return feature.isIn(featureLevel);
    }

    /// Returns true if the node may become a leader or join an ISR.
    boolean eligible(int nodeId) {
        var node = nodes.get(nodeId);
        return node != null && node.eligible();
    }

    /// Returns true if the node is registered and unfenced. It may be in controlled shutdown.
    boolean live(int nodeId) {
        var node = nodes.get(nodeId);
        return node != null && !node.fenced();
    }
}
