package io.moldau.broker.config;

import io.moldau.env.UrlSecrets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// One entry of a DescribeConfigs response.
///
/// @param value empty if the setting is not set or is sensitive; without the login of a URL
/// @param synonyms in order of precedence, starting with the effective one
public record ConfigEntry(
        String name,
        Optional<String> value,
        ConfigSource source,
        ConfigType type,
        List<Synonym> synonyms,
        String documentation,
        boolean readOnly,
        boolean sensitive) {

    public ConfigEntry {
        value = value.map(text -> UrlSecrets.hideInSetting(name, text));
    }

    /// A setting name and source from which the value can come.
    public record Synonym(String name, Optional<String> value, ConfigSource source) {
        public Synonym {
            value = value.map(text -> UrlSecrets.hideInSetting(name, text));
        }
    }

    /// Returns a read-only entry that reports a fact about a node instead of a setting.
    public static ConfigEntry informational(
            String name, String value, ConfigType type, String documentation) {
        return new ConfigEntry(
                name,
                Optional.of(value),
                ConfigSource.DEFAULT_CONFIG,
                type,
                List.of(),
                documentation,
                true,
                false);
    }

    /// Returns this entry with a default that no setting provides.
    ConfigEntry withDefault(String derived) {
        var synonym = new Synonym(name, Optional.of(derived), ConfigSource.DEFAULT_CONFIG);
        return new ConfigEntry(
                name,
                synonym.value(),
                synonym.source(),
                type,
                List.of(synonym),
                documentation,
                readOnly,
                sensitive);
    }
}
