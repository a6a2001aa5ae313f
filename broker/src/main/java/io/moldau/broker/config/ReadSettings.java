package io.moldau.broker.config;

import io.moldau.log.LogConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Settings as typed values. Most have their defaults, which are read once.
final class ReadSettings {
    /// Settings of a log that a topic cannot override.
    private static final List<String> BROKER_ONLY_LOG_SETTINGS =
            List.of(
                    "producer.id.expiration.ms",
                    "max.decompressed.batch.bytes",
                    "max.producer.ids.per.partition");

    private static final Layers NOTHING_SET = new Layers(Map.of(), Map.of(), Map.of());
    private static final Map<String, Object> DEFAULTS = defaults();
    private static final LogConfig TOPIC_DEFAULTS = topicDefaults();

    private ReadSettings() {}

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
                .forEach(topic -> settings.put(topic.name(), topic.fallback(NOTHING_SET)));
        BROKER_ONLY_LOG_SETTINGS.forEach(name -> settings.put(name, DEFAULTS.get(name).toString()));
        return LogConfig.of(settings);
    }

    /// Null for a setting that has none.
    static @Nullable Object defaultOf(String name) {
        return DEFAULTS.get(name);
    }

    /// The values in force of all that somebody set, by name.
    static Map<String, Object> valuesIn(Layers layers) {
        Map<String, Object> values = new HashMap<>();
        for (String name : layers.names()) {
            SettingTable.broker(name)
                    .flatMap(layers::value)
                    .ifPresent(value -> values.put(name, value));
        }
        return values;
    }

    /// What the logs of a topic without settings of its own follow.
    static LogConfig topicDefaultsIn(Layers layers) {
        Set<String> names = layers.names();
        LogConfig config = TOPIC_DEFAULTS;
        for (TopicSetting topic : SettingTable.topic()) {
            if (topic.followsAny(names)) {
                config = config.with(topic.name(), topic.fallback(layers));
            }
        }
        for (String name : BROKER_ONLY_LOG_SETTINGS) {
            if (names.contains(name)) {
                config =
                        config.with(
                                name,
                                SettingTable.broker(name)
                                        .flatMap(layers::value)
                                        .orElseThrow()
                                        .toString());
            }
        }
        return config;
    }
}
