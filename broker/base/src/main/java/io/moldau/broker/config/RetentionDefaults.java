package io.moldau.broker.config;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeReports;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;

/// Finds the topics whose records a default would delete because a static setting is missing. A
/// setting that has another value, or that another name replaces, is the operator's choice.
@NullMarked
public final class RetentionDefaults {
    /// The broker settings of each topic setting whose default removes records that another value
    /// keeps.
    private static final List<List<String>> GROUPS =
            Stream.of(
                            TopicConfig.RETENTION_MS_CONFIG,
                            TopicConfig.CLEANUP_POLICY_CONFIG,
                            TopicConfig.DELETE_RETENTION_MS_CONFIG,
                            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG)
                    .map(RetentionDefaults::synonymsOf)
                    .toList();

    private RetentionDefaults() {}

    private static List<String> synonymsOf(String topicSetting) {
        return SettingTable.topic(topicSetting).orElseThrow().synonymNames();
    }

    /// Returns the reason why a node must not start with this static config, if there is one.
    ///
    /// The other nodes' reports do not replace a missing setting, because nodes that restart
    /// together would each rely on the others.
    public static Optional<String> startRejection(BrokerConfig started, ClusterImage image) {
        int self = started.nodeId();
        var before = NodeReports.of(self, image);
        var now = started.layers().staticConfig();
        var missing = new TreeMap<String, String>();
        var agreed = CommonSettings.agreed(self, now, image);
        var alone = new HashMap<>(agreed);
        for (var names : GROUPS) {
            var earlier = subset(names, before);
            var remaining = subset(names, now);
            if (!earlier.equals(remaining)
                    && earlier.entrySet().containsAll(remaining.entrySet())) {
                alone.keySet().removeAll(names);
                alone.putAll(remaining);
                earlier.keySet().removeAll(remaining.keySet());
                missing.putAll(earlier);
            }
        }
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        var own = new HashMap<>(alone);
        own.putAll(missing);
        var perBroker = CommonSettings.perBrokerConfig(self, image);
        var after = configOf(alone, perBroker, image);
        // A value that other nodes have outvoted, or that of a controller, has kept no records.
        var applied = configOf(CommonSettings.agreed(self, before, image), perBroker, image);
        var topics = losingTopics(configOf(own, perBroker, image), after, image);
        topics.retainAll(losingTopics(applied, after, image));
        return topics.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "This node last ran with %s, which its settings now lack, so records of %s would be deleted earlier; nothing was deleted: start it with its previous settings, or set the value that you want, as with --override %s=VALUE."
                                .formatted(text(missing), describe(topics), missing.firstKey()));
    }

    /// Returns the reason why the node's registration, with its report, must not be removed, if
    /// there is one.
    public static Optional<String> removalRejection(int nodeId, ClusterImage image) {
        var before = CommonSettings.agreed(nodeId, NodeReports.of(nodeId, image), image);
        var after = CommonSettings.agreed(nodeId, Map.of(), image);
        var missing = new TreeMap<String, String>();
        GROUPS.stream()
                .filter(names -> subset(names, after).isEmpty())
                .forEach(names -> missing.putAll(subset(names, before)));
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        var topics =
                losingTopics(
                        configOf(before, Map.of(), image), configOf(after, Map.of(), image), image);
        return topics.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Only node %s sets %s, so records of %s would be deleted earlier without that node. First set the value that you want on the other nodes, or with 'moldau configs set brokers'."
                                .formatted(nodeId, text(missing), describe(topics)));
    }

    /// Returns the topics that delete records after the built-in time, because neither they nor a
    /// broker setting name one.
    ///
    /// @param current the effective config
    public static Set<String> topicsWithBuiltInRetention(BrokerConfig current, ClusterImage image) {
        var names = new HashSet<String>();
        if (synonymsOf(TopicConfig.RETENTION_MS_CONFIG).stream()
                .noneMatch(current.layers().names()::contains)) {
            for (var topic : image.topics()) {
                var overrides = overridesOf(topic.name(), image);
                if (!topic.internal()
                        && !overrides.containsKey(TopicConfig.RETENTION_MS_CONFIG)
                        && current.topic(overrides).deletes()) {
                    names.add(topic.name());
                }
            }
        }
        return names;
    }

    /// Names the first of at least one topic, and counts the others.
    public static String describe(Set<String> topics) {
        var first = "the topic " + topics.stream().sorted().findFirst().orElseThrow();
        return topics.size() == 1 ? first : "%s and %s more".formatted(first, topics.size() - 1);
    }

    /// Includes the topics in the trash, which would lose the records after their restore.
    private static Set<String> losingTopics(
            BrokerConfig before, BrokerConfig after, ClusterImage image) {
        return Stream.concat(
                        image.topics().stream()
                                .filter(topic -> !topic.internal())
                                .map(topic ->
                                        Map.entry(topic.name(), overridesOf(topic.name(), image))),
                        image.trash().all().stream()
                                .map(topic -> Map.entry(topic.name(), topic.configs())))
                .filter(topic ->
                        !RetentionChange.retention(after, topic.getValue())
                                .lossesSince(RetentionChange.retention(before, topic.getValue()))
                                .isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static BrokerConfig configOf(
            Map<String, String> staticConfig, Map<String, String> perBroker, ClusterImage image) {
        var settings = subset(synonymsOf(TopicConfig.RETENTION_BYTES_CONFIG), staticConfig);
        GROUPS.forEach(names -> settings.putAll(subset(names, staticConfig)));
        return BrokerConfig.load(SettingSources.of(settings))
                .withDynamicConfigs(CommonSettings.clusterWideConfig(image), perBroker);
    }

    private static Map<String, String> overridesOf(String topic, ClusterImage image) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    private static Map<String, String> subset(List<String> names, Map<String, String> from) {
        var chosen = new HashMap<>(from);
        chosen.keySet().retainAll(names);
        return chosen;
    }

    private static String text(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining(" and "));
    }
}
