package io.moldau.broker.config.definition;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigDef;

/// A topic setting and the broker settings that supply its value if the topic has no override.
///
/// @param synonyms in order of precedence; the first that is set or has a default applies
public record TopicSetting(Setting setting, List<Synonym> synonyms) {
    /// A broker setting that supplies the value of a topic setting.
    ///
    /// @param unitMs the length of the broker setting's unit in milliseconds; 1 if no conversion is
    ///   needed
    public record Synonym(String name, long unitMs) {
        /// Converts the broker's `value` to the unit of the topic setting. A negative time means no
        /// limit.
        String toTopicUnit(String value) {
            if (unitMs == 1) {
                return value;
            }
            long units = Long.parseLong(value);
            return Long.toString(units < 0 ? -1 : units * unitMs);
        }
    }

    static TopicSetting withoutSynonyms(Setting setting) {
        return new TopicSetting(setting, List.of());
    }

    /// Defines a topic setting that falls back to the given broker settings.
    static TopicSetting withSynonyms(Setting setting, Synonym... synonyms) {
        return new TopicSetting(setting, List.of(synonyms));
    }

    static Synonym sameUnit(String name) {
        return new Synonym(name, 1);
    }

    static Synonym minutes(String name) {
        return new Synonym(name, 60_000);
    }

    static Synonym hours(String name) {
        return new Synonym(name, 3_600_000);
    }

    public String name() {
        return setting.name();
    }

    public List<String> synonymNames() {
        return synonyms.stream().map(Synonym::name).toList();
    }

    /// Returns true if `names` contains one of the synonyms.
    public boolean hasSynonymIn(Set<String> names) {
        for (Synonym synonym : synonyms) {
            if (names.contains(synonym.name())) {
                return true;
            }
        }
        return false;
    }

    /// Returns the value for a topic without an override: that of the first synonym that is set or
    /// has a default.
    ///
    /// @param brokerValues returns the effective value of a broker setting
    public String fallback(Function<Setting, Optional<Object>> brokerValues) {
        return synonyms.stream()
                .flatMap(synonym -> brokerValue(synonym, brokerValues).stream())
                .findFirst()
                .or(setting::defaultValue)
                .orElseThrow();
    }

    private static Optional<String> brokerValue(
            Synonym synonym, Function<Setting, Optional<Object>> brokerValues) {
        return SettingTable.broker(synonym.name())
                .flatMap(broker ->
                        brokerValues
                                .apply(broker)
                                .map(v -> ConfigDef.convertToString(v, broker.type())))
                .map(synonym::toTopicUnit);
    }
}
