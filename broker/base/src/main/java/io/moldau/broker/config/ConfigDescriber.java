package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.config.definition.UpdateMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Builds the DescribeConfigs entries of brokers and topics, sorted by name.
final class ConfigDescriber {
    private ConfigDescriber() {}

    /// The replication throttles, which are listed only while they are set.
    private static final Set<String> LISTED_ONLY_IF_SET =
            Set.of(
                    "leader.replication.throttled.rate",
                    "follower.replication.throttled.rate",
                    "replica.alter.log.dirs.io.max.bytes.per.second");

    static List<ConfigEntry> broker(ConfigLayers layers) {
        var defined =
                SettingTable.broker().stream()
                        .filter(setting ->
                                !LISTED_ONLY_IF_SET.contains(setting.name())
                                        || layers.names().contains(setting.name()))
                        .map(setting -> entry(setting, layers));
        var listenerEntries =
                layers.names().stream()
                        .flatMap(name -> ListenerSettings.find(name).stream())
                        .map(setting -> entry(setting, layers));
        return Stream.of(defined, listenerEntries, customEntries(layers))
                .flatMap(entries -> entries)
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /// Describes the settings that Moldau does not define. Any of them may be a secret, so no value
    /// is shown.
    private static Stream<ConfigEntry> customEntries(ConfigLayers layers) {
        return layers.names().stream()
                .filter(name ->
                        SettingTable.broker(name).isEmpty() && !ListenerSettings.contains(name))
                .map(name -> {
                    var synonyms = layers.synonyms(List.of(name));
                    return new ConfigEntry(
                            name,
                            Optional.empty(),
                            synonyms.getFirst().source(),
                            ConfigType.UNKNOWN,
                            synonyms,
                            "",
                            true,
                            true);
                });
    }

    private static ConfigEntry entry(Setting setting, ConfigLayers layers) {
        List<ConfigEntry.Synonym> synonyms =
                layers.synonyms(SettingTable.fallbacks(setting.name()));
        return entry(
                setting,
                layers.value(setting).map(setting::format),
                synonyms,
                setting.updateMode() == UpdateMode.READ_ONLY);
    }

    /// Describes only the dynamic cluster-wide defaults, because the other sources may differ
    /// between nodes.
    static List<ConfigEntry> clusterDefault(Map<String, String> clusterDefaults) {
        var defined =
                Stream.concat(
                                SettingTable.broker().stream(),
                                clusterDefaults.keySet().stream()
                                        .flatMap(name -> ListenerSettings.find(name).stream()))
                        .filter(setting -> clusterDefaults.containsKey(setting.name()))
                        .map(setting ->
                                clusterDefault(
                                        setting, Optional.of(clusterDefaults.get(setting.name()))));
        return Stream.concat(
                        defined,
                        customEntries(new ConfigLayers(Map.of(), clusterDefaults, Map.of())))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    private static ConfigEntry clusterDefault(Setting setting, Optional<String> value) {
        var synonym =
                new ConfigEntry.Synonym(
                        setting.name(), value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        return entry(setting, value, List.of(synonym), false);
    }

    /// Describes a topic without overrides.
    static List<ConfigEntry> defaultTopic(ConfigLayers layers) {
        return SettingTable.topic().stream()
                .map(topic -> topic(topic, layers, Optional.empty()))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /// Describes a topic with the given overrides.
    ///
    /// @param defaults the result of [#defaultTopic] for the same layers
    static List<ConfigEntry> topic(
            List<ConfigEntry> defaults, ConfigLayers layers, Map<String, String> overrides) {
        return overrides.isEmpty()
                ? defaults
                : defaults.stream().map(entry -> topic(entry, layers, overrides)).toList();
    }

    private static ConfigEntry topic(
            ConfigEntry defaults, ConfigLayers layers, Map<String, String> overrides) {
        var override = Optional.ofNullable(overrides.get(defaults.name()));
        return override.isEmpty()
                ? defaults
                : topic(SettingTable.topic(defaults.name()).orElseThrow(), layers, override);
    }

    private static ConfigEntry topic(
            TopicSetting topic, ConfigLayers layers, Optional<String> override) {
        List<ConfigEntry.Synonym> synonyms = new ArrayList<>();
        override.ifPresent(value ->
                synonyms.add(
                        new ConfigEntry.Synonym(
                                topic.name(), Optional.of(value), ConfigSource.TOPIC_CONFIG)));
        if (!topic.synonyms().isEmpty()) {
            synonyms.addAll(layers.synonyms(topic.synonymNames()));
        }
        String value = override.orElseGet(() -> topic.fallback(layers::value));
        return entry(topic.setting(), Optional.of(value), synonyms, false);
    }

    private static ConfigEntry entry(
            Setting setting,
            Optional<String> value,
            List<ConfigEntry.Synonym> synonyms,
            boolean readOnly) {
        return new ConfigEntry(
                setting.name(),
                setting.sensitive() ? Optional.empty() : value,
                synonyms.isEmpty() ? ConfigSource.DEFAULT_CONFIG : synonyms.getFirst().source(),
                ConfigType.valueOf(setting.type().name()),
                List.copyOf(synonyms),
                setting.documentation(),
                readOnly,
                setting.sensitive());
    }
}
