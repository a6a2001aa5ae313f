package io.moldau.broker.config;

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
final class Describe {
    private Describe() {}

    /// The replication throttles, which are listed only while they are set.
    private static final Set<String> WHEN_SET =
            Set.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");

    static List<ConfigEntry> broker(Layers layers) {
        var own =
                SettingTable.broker().stream()
                        .filter(setting ->
                                !WHEN_SET.contains(setting.name())
                                        || layers.names().contains(setting.name()))
                        .map(setting -> entry(setting, layers));
        var ofListeners =
                layers.names().stream()
                        .flatMap(name -> ListenerSettings.find(name).stream())
                        .map(setting -> entry(setting, layers));
        return Stream.of(own, ofListeners, foreign(layers))
                .flatMap(entries -> entries)
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /// Describes the settings that Moldau does not define. Any of them may be a secret, so no value
    /// is shown.
    private static Stream<ConfigEntry> foreign(Layers layers) {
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

    private static ConfigEntry entry(Setting setting, Layers layers) {
        List<ConfigEntry.Synonym> synonyms =
                layers.synonyms(SettingTable.fallbacks(setting.name()));
        return entry(
                setting,
                layers.value(setting).map(setting::text),
                synonyms,
                setting.updateMode() == UpdateMode.READ_ONLY);
    }

    /// Describes only the dynamic cluster-wide defaults, because the other sources may differ
    /// between nodes.
    static List<ConfigEntry> clusterDefault(Map<String, String> changed) {
        var own =
                Stream.concat(
                                SettingTable.broker().stream(),
                                changed.keySet().stream()
                                        .flatMap(name -> ListenerSettings.find(name).stream()))
                        .filter(setting -> changed.containsKey(setting.name()))
                        .map(setting ->
                                clusterDefault(setting, Optional.of(changed.get(setting.name()))));
        return Stream.concat(own, foreign(new Layers(Map.of(), changed, Map.of())))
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
    static List<ConfigEntry> plainTopic(Layers layers) {
        return SettingTable.topic().stream()
                .map(topic -> topic(topic, layers, Optional.empty()))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /// Describes a topic with the given overrides.
    ///
    /// @param plain the result of [#plainTopic] for the same layers
    static List<ConfigEntry> topic(
            List<ConfigEntry> plain, Layers layers, Map<String, String> overrides) {
        return overrides.isEmpty()
                ? plain
                : plain.stream().map(entry -> topic(entry, layers, overrides)).toList();
    }

    private static ConfigEntry topic(
            ConfigEntry plain, Layers layers, Map<String, String> overrides) {
        var own = Optional.ofNullable(overrides.get(plain.name()));
        return own.isEmpty()
                ? plain
                : topic(SettingTable.topic(plain.name()).orElseThrow(), layers, own);
    }

    private static ConfigEntry topic(TopicSetting topic, Layers layers, Optional<String> own) {
        List<ConfigEntry.Synonym> synonyms = new ArrayList<>();
        own.ifPresent(value ->
                synonyms.add(
                        new ConfigEntry.Synonym(
                                topic.name(), Optional.of(value), ConfigSource.TOPIC_CONFIG)));
        if (!topic.synonyms().isEmpty()) {
            synonyms.addAll(layers.synonyms(topic.synonymNames()));
        }
        String value = own.orElseGet(() -> topic.fallback(layers::value));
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
