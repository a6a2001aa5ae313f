package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.NodeImage;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The inputs to a partition change other than the partition itself: the registered nodes, the
/// state of an import, and two topic configurations. The partition's leader uses the same
/// configuration values.
///
/// @param minIsr `min.insync.replicas`; the high watermark does not advance while the ISR is
///   smaller
/// @param uncleanElections `unclean.leader.election.enable`
/// @param countsAddingReplicas see [#countsAddingReplicas(ClusterImage)]
public record PartitionRules(
        Map<Integer, NodeImage> nodes,
        ImportImage kafkaImport,
        int minIsr,
        boolean uncleanElections,
        boolean countsAddingReplicas,
        int featureLevel) {
    private static final ConfigResource CLUSTER_DEFAULTS =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    /// Resolves each configuration from the topic's override, then the cluster-wide default, then
    /// Kafka's default.
    public static PartitionRules of(String topic, ClusterImage image) {
        var minIsr = setting(topic, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, image);
        var unclean = setting(topic, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, image);
        return new PartitionRules(
                image.nodes(),
                image.kafkaImport(),
                parseMinIsr(minIsr),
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

    private static @Nullable String setting(String topic, String name, ClusterImage image) {
        var topicOverride =
                image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)).get(name);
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
