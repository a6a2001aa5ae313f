package io.moldau.broker.config;

import static io.moldau.metadata.decision.PartitionRules.DEFAULT_MIN_ISR;
import static io.moldau.metadata.decision.PartitionRules.DEFAULT_MIN_ISR_MARK;
import static io.moldau.metadata.decision.PartitionRules.hasDefaultMinIsr;

import io.moldau.broker.config.definition.LogSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/// The defaults of a cluster that was bootstrapped with three or more nodes: three replicas and
/// `min.insync.replicas=2`. Any setting takes precedence; see decision 0043.
///
/// Two hidden entries of the cluster-wide config mark them. Every release stores these entries, and
/// a cluster without them has Kafka's defaults.
public final class ReplicationDefaults {
    /// The default replication factor, and the fewest nodes with which a cluster gets it.
    public static final int REPLICAS = 3;

    private static final String FACTOR = LogSettings.DEFAULT_REPLICATION_FACTOR.name();
    private static final String MIN_ISR = LogSettings.MIN_INSYNC_REPLICAS.name();

    /// Like the reports of the nodes, entries with this prefix cannot be set by a client.
    private static final String PREFIX = "started-with:";

    private static final String FACTOR_MARK = PREFIX + FACTOR;

    private static final ConfigResource ALL_NODES =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    private ReplicationDefaults() {}

    /// Returns true if a new cluster gets these defaults. One that Kafka's settings describe gets
    /// Kafka's.
    ///
    /// @param settings all that are set on the first node, with or without an effect
    static boolean applyTo(Map<String, String> settings, int nodeCount) {
        return nodeCount >= REPLICAS
                && Stream.of(
                                NodeRole.SETTING,
                                ControllerAddresses.VOTERS,
                                ControllerAddresses.BOOTSTRAP_SERVERS,
                                "zookeeper.connect")
                        .allMatch(name -> settings.getOrDefault(name, "").isBlank());
    }

    /// Returns the entries with which the cluster-wide config of such a cluster begins.
    static Map<String, String> initialEntries(Map<String, String> staticConfig) {
        var factor = Integer.toString(REPLICAS);
        return staticConfig.containsKey(MIN_ISR)
                ? Map.of(FACTOR_MARK, factor)
                : Map.of(
                        FACTOR_MARK,
                        factor,
                        MIN_ISR,
                        DEFAULT_MIN_ISR,
                        DEFAULT_MIN_ISR_MARK,
                        DEFAULT_MIN_ISR);
    }

    /// Returns true if the cluster has these defaults.
    public static boolean areIn(ClusterImage image) {
        return image.configs(ALL_NODES).containsKey(FACTOR_MARK);
    }

    /// Returns the static settings that apply unless a node sets them. The replication factor is at
    /// most the number of brokers that are not being drained, whether or not they are running.
    static Map<String, String> staticDefaults(ClusterImage image) {
        if (!areIn(image)) {
            return Map.of();
        }
        long brokers =
                image.brokers().stream()
                        .filter(node -> !image.balancer().isDraining(node.id()))
                        .count();
        return Map.of(FACTOR, Integer.toString(Math.clamp(brokers, 1, REPLICAS)));
    }

    /// Returns the command with which a node's own `min.insync.replicas` replaces the default. Once
    /// the cluster has topics, one node's file must not change their durability.
    static Optional<AlterConfigs> replaceMinIsr(
            ConfiguredNode node, Map<String, String> staticConfig, ClusterImage image) {
        if (!hasDefaultMinIsr(image)
                || image.topics().stream().anyMatch(topic -> !topic.internal())
                || !staticConfig.containsKey(MIN_ISR)
                || node.role() == NodeRole.CONTROLLER) {
            return Optional.empty();
        }
        var value = Integer.toString(node.settings().getInt(LogSettings.MIN_INSYNC_REPLICAS));
        var changes = List.of(ConfigChange.set(MIN_ISR, value));
        return Optional.of(new AlterConfigs(ALL_NODES, withMarks(ALL_NODES, changes), false));
    }

    /// Adds the removal of the mark to incremental changes that set `min.insync.replicas` for the
    /// cluster.
    public static List<ConfigChange> withMarks(
            ConfigResource resource, List<ConfigChange> changes) {
        if (!resource.equals(ALL_NODES)
                || changes.stream().noneMatch(change -> change.name().equals(MIN_ISR))) {
            return changes;
        }
        var all = new ArrayList<>(changes);
        all.add(ConfigChange.delete(DEFAULT_MIN_ISR_MARK));
        return all;
    }

    /// Returns the entries that remain when the cluster-wide config is replaced. Such a request
    /// always sets `min.insync.replicas`.
    static Map<String, String> keptOnReplacement(Map<String, String> entries) {
        var factor = entries.get(FACTOR_MARK);
        return factor == null ? Map.of() : Map.of(FACTOR_MARK, factor);
    }

    /// Returns the overrides of a new topic. The derived value is stored while a node may not
    /// derive it.
    public static Map<String, String> topicOverrides(
            int replicas, Map<String, String> requested, ClusterImage image) {
        return image.supports(FeatureLevel.DERIVED_MIN_ISR)
                ? requested
                : withDerivedMinIsr(replicas, requested, image);
    }

    /// Returns a topic's entries with the `min.insync.replicas` that its partitions have.
    public static List<ConfigEntry> describe(
            TopicImage topic, List<ConfigEntry> entries, ClusterImage image) {
        var rules = PartitionRules.of(topic.name(), image);
        int minIsr = rules.minIsr(topic);
        return minIsr == rules.configuredMinIsr()
                ? entries
                : entries.stream()
                        .map(entry ->
                                entry.name().equals(MIN_ISR)
                                                && entry.source() != ConfigSource.TOPIC_CONFIG
                                        ? entry.withDefault(Integer.toString(minIsr))
                                        : entry)
                        .toList();
    }

    /// Adds the value that [PartitionRules#minIsr(int)] derives, if it differs from the cluster's.
    public static Map<String, String> withDerivedMinIsr(
            int replicas, Map<String, String> requested, ClusterImage image) {
        if (replicas != 2 || requested.containsKey(MIN_ISR) || !hasDefaultMinIsr(image)) {
            return requested;
        }
        var overrides = new HashMap<>(requested);
        overrides.put(MIN_ISR, "1");
        return Map.copyOf(overrides);
    }
}
