package io.moldau.broker.config;

import static io.moldau.broker.config.CommonSettings.ALL_NODES;
import static io.moldau.metadata.decision.StoredDefaults.CHOSEN_MARK;
import static io.moldau.metadata.decision.StoredDefaults.FACTOR_MARK;
import static io.moldau.metadata.decision.StoredDefaults.MARKED_MIN_ISR;
import static io.moldau.metadata.decision.StoredDefaults.MIN_ISR_MARK;

import io.moldau.broker.config.definition.LogSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.decision.StoredDefaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/// Derives `default.replication.factor` from the number of brokers, and reports the
/// `min.insync.replicas` that [PartitionRules] derives. Any setting takes precedence; see decision
/// 0043.
public final class ReplicationDefaults {
    /// The default replication factor of a cluster that has enough brokers.
    public static final int REPLICAS = 3;

    private static final String FACTOR = LogSettings.DEFAULT_REPLICATION_FACTOR.name();
    private static final String MIN_ISR = LogSettings.MIN_INSYNC_REPLICAS.name();

    private ReplicationDefaults() {}

    /// Counts the brokers that are not being drained, whether or not they are running, so that an
    /// outage lowers nothing.
    public static int brokerCount(ClusterImage image) {
        return Math.toIntExact(
                image.brokers().stream()
                        .filter(node -> !image.balancer().isDraining(node.id()))
                        .count());
    }

    private static int factor(ClusterImage image) {
        return awaitsInitialBrokers(image) ? REPLICAS : Math.clamp(brokerCount(image), 1, REPLICAS);
    }

    /// A new cluster reaches its final level when all of its members have registered. If some are
    /// only controllers, the missing ones may be too.
    private static boolean awaitsInitialBrokers(ClusterImage image) {
        return !image.supports(FeatureLevel.DERIVED_REPLICATION)
                && image.isAboutToReach(FeatureLevel.DERIVED_REPLICATION)
                && image.configs(ALL_NODES).containsKey(FACTOR_MARK)
                && image.brokers().size() == image.nodes().size();
    }

    /// Returns the static settings that apply unless a node sets them.
    static Map<String, String> staticDefaults(ClusterImage image) {
        int factor = factor(image);
        return factor == 1 ? Map.of() : Map.of(FACTOR, Integer.toString(factor));
    }

    /// Returns the cluster-wide settings that apply unless they are stored. Kafka also reports a
    /// cluster-wide `min.insync.replicas` that nobody has set, and its tools print it.
    static Map<String, String> clusterWideDefaults(ClusterImage image) {
        return image.supports(FeatureLevel.DERIVED_REPLICATION)
                ? Map.of(MIN_ISR, Integer.toString(minIsr(factor(image), image)))
                : Map.of();
    }

    /// Returns the `min.insync.replicas` of a topic that does not override it.
    public static int minIsr(int replicas, ClusterImage image) {
        return PartitionRules.of(Map.of(), image).minIsr(replicas);
    }

    /// Returns the entries that stand in for the derived values in a new cluster, until its feature
    /// level is raised.
    ///
    /// @param nodeCount the nodes that bootstrap the cluster
    static Map<String, String> initialEntries(
            int nodeCount, boolean setsMinIsr, ClusterImage image) {
        if (nodeCount < REPLICAS || image.supports(FeatureLevel.DERIVED_REPLICATION)) {
            return Map.of();
        }
        var factor = Integer.toString(REPLICAS);
        return setsMinIsr
                ? Map.of(FACTOR_MARK, factor)
                : Map.of(
                        FACTOR_MARK, factor, MIN_ISR, MARKED_MIN_ISR, MIN_ISR_MARK, MARKED_MIN_ISR);
    }

    /// Returns the command with which a broker's own `min.insync.replicas` replaces the default, or
    /// keeps an equal stored value from being deleted as a default. Once the cluster has topics,
    /// one node's file must not change their durability.
    static Optional<AlterConfigs> chooseMinIsr(
            ConfiguredNode node, Map<String, String> staticConfig, ClusterImage image) {
        if (!staticConfig.containsKey(MIN_ISR) || node.role() == NodeRole.CONTROLLER) {
            return Optional.empty();
        }
        var value = Integer.toString(node.settings().getInt(LogSettings.MIN_INSYNC_REPLICAS));
        var entries = image.configs(ALL_NODES);
        List<ConfigChange> changes;
        if (PartitionRules.hasDefaultMinIsr(image) || !entries.containsKey(MIN_ISR)) {
            changes =
                    image.topics().stream().allMatch(TopicImage::internal)
                            ? withMarks(ALL_NODES, List.of(ConfigChange.set(MIN_ISR, value)), image)
                            : List.of();
        } else {
            changes =
                    value.equals(entries.get(MIN_ISR)) && !entries.containsKey(CHOSEN_MARK)
                            ? chosenMark(image)
                            : List.of();
        }
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(new AlterConfigs(ALL_NODES, changes, false));
    }

    /// Adds the changes of the marks to changes of the cluster's `min.insync.replicas`.
    public static List<ConfigChange> withMarks(
            ConfigResource resource, List<ConfigChange> changes, ClusterImage image) {
        if (!resource.equals(ALL_NODES)
                || changes.stream().noneMatch(change -> change.name().equals(MIN_ISR))) {
            return changes;
        }
        var all = new ArrayList<>(changes);
        all.add(ConfigChange.delete(MIN_ISR_MARK));
        all.addAll(chosenMark(image));
        return all;
    }

    static List<ConfigChange> chosenMark(ClusterImage image) {
        return image.supports(FeatureLevel.DERIVED_REPLICATION)
                ? List.of()
                : List.of(ConfigChange.set(CHOSEN_MARK, "true"));
    }

    /// Returns the entries that remain when the cluster-wide config is replaced.
    static Map<String, String> keptOnReplacement(Map<String, String> entries) {
        var factor = entries.get(FACTOR_MARK);
        return factor == null ? Map.of() : Map.of(FACTOR_MARK, factor);
    }

    /// Returns `change` to the cluster-wide config, or a rejection if it deletes
    /// `min.insync.replicas` while the value would then be 1 for every topic.
    public static ConfigAlteration checkDeletion(
            Map<String, String> before, ConfigAlteration change, ClusterImage image) {
        return image.supports(FeatureLevel.DERIVED_REPLICATION)
                ? change
                : rejectRemoval(
                        before,
                        change,
                        "until every node runs this version and 'moldau cluster upgrade finalize' has been run; set it to another value instead");
    }

    /// Returns `change`, or a rejection if that replacement of the cluster-wide config omits
    /// `min.insync.replicas`.
    static ConfigAlteration checkOmission(Map<String, String> before, ConfigAlteration change) {
        return rejectRemoval(
                before,
                change,
                "by omitting it; include it in the request, or delete it with IncrementalAlterConfigs");
    }

    private static ConfigAlteration rejectRemoval(
            Map<String, String> before, ConfigAlteration change, String explanation) {
        return change instanceof ConfigAlteration.Accepted(var after)
                        && before.containsKey(MIN_ISR)
                        && !after.containsKey(MIN_ISR)
                ? new ConfigAlteration.Rejected(
                        Errors.INVALID_CONFIG,
                        "%s cannot be removed from the cluster-wide config %s."
                                .formatted(MIN_ISR, explanation))
                : change;
    }

    /// Returns the config of a resource that `target` takes over from a backup. The defaults that
    /// an earlier release has stored must not replace the derived ones.
    public static Map<String, String> restored(
            ConfigResource resource, ClusterImage backup, ClusterImage target) {
        return resource.equals(ALL_NODES)
                        && !backup.supports(FeatureLevel.DERIVED_REPLICATION)
                        && target.supports(FeatureLevel.DERIVED_REPLICATION)
                ? StoredDefaults.removeFrom(backup.configs(resource))
                : backup.configs(resource);
    }

    /// Returns `overrides` with the `min.insync.replicas` that a topic with them would have, which
    /// can differ from the value in the broker's config.
    public static Map<String, String> withMinIsr(
            int replicas, Map<String, String> overrides, ClusterImage image) {
        var effective = new HashMap<>(overrides);
        effective.putIfAbsent(MIN_ISR, Integer.toString(minIsr(replicas, image)));
        return effective;
    }

    /// Returns a topic's entries with the `min.insync.replicas` that its partitions have.
    public static List<ConfigEntry> describe(
            TopicImage topic, List<ConfigEntry> entries, ClusterImage image) {
        var minIsr = Integer.toString(PartitionRules.of(topic.name(), image).minIsr(topic));
        return !PartitionRules.hasDefaultMinIsr(image)
                ? entries
                : entries.stream()
                        .map(entry ->
                                entry.name().equals(MIN_ISR)
                                                && entry.source() != ConfigSource.TOPIC_CONFIG
                                                && !entry.value().equals(Optional.of(minIsr))
                                        ? entry.withDefault(minIsr)
                                        : entry)
                        .toList();
    }
}
