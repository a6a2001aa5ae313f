package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.log.LogConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts settings to typed values. Most settings keep their defaults, which are parsed only
/// once.
final class TypedSettings {
    /// The log settings that a topic cannot override.
    private static final List<String> BROKER_ONLY_LOG_SETTINGS =
            List.of(
                    "producer.id.expiration.ms",
                    "max.decompressed.batch.bytes",
                    "max.producer.ids.per.partition");

    private static final ConfigLayers NOTHING_SET = new ConfigLayers(Map.of(), Map.of(), Map.of());
    private static final Map<String, Object> DEFAULTS = defaults();
    private static final LogConfig TOPIC_DEFAULTS = topicDefaults();

    private TypedSettings() {}

    private static Map<String, Object> defaults() {
        Map<String, Object> values = new HashMap<>();
        for (Setting setting : SettingTable.broker()) {
            NOTHING_SET.value(setting).ifPresent(value -> values.put(setting.name(), value));
        }
        return values;
    }

    private static LogConfig topicDefaults() {
        Map<String, String> settings = new HashMap<>();
        SettingTable.topic()
                .forEach(topic -> settings.put(topic.name(), topic.fallback(NOTHING_SET::value)));
        BROKER_ONLY_LOG_SETTINGS.forEach(name -> settings.put(name, DEFAULTS.get(name).toString()));
        return LogConfig.of(settings);
    }

    /// Returns the typed default of a setting, or null if it has none.
    static @Nullable Object defaultOf(String name) {
        return DEFAULTS.get(name);
    }

    /// Returns the effective values of the settings that are set in any layer, by name.
    static Map<String, Object> valuesIn(ConfigLayers layers) {
        Map<String, Object> values = new HashMap<>();
        for (String name : layers.names()) {
            SettingTable.broker(name)
                    .flatMap(layers::value)
                    .ifPresent(value -> values.put(name, value));
        }
        return values;
    }

    /// Returns the log config of a topic without overrides.
    static LogConfig topicDefaultsIn(ConfigLayers layers) {
        Set<String> names = layers.names();
        LogConfig config = TOPIC_DEFAULTS;
        for (TopicSetting topic : SettingTable.topic()) {
            if (topic.hasSynonymIn(names)) {
                config = config.with(topic.name(), topic.fallback(layers::value));
            }
        }
        for (String name : BROKER_ONLY_LOG_SETTINGS) {
            if (names.contains(name)) {
                var value = SettingTable.broker(name).flatMap(layers::value).orElseThrow();
                config = config.with(name, value.toString());
            }
        }
        return config;
    }
}
