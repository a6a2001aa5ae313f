package io.moldau.broker.config;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/// The definition of one setting: its name, type, default, valid values and documentation.
///
/// @param defaultValue empty if the setting has no default, which Kafka shows as null
/// @param allowed rejects values that have the right type but are invalid
/// @param documentation the text for DescribeConfigs and `docs/settings.md`; never copied from
///     Kafka
/// @param deferred the unsupported feature that the setting belongs to, such as "tiered storage";
///     its value is then stored and described but has no effect. Empty if the setting is honored.
public record Setting(
        String name,
        ConfigDef.Type type,
        Optional<String> defaultValue,
        Optional<Validator> allowed,
        String documentation,
        UpdateMode updateMode,
        Optional<String> deferred) {

    static Setting ofType(
            String name, ConfigDef.Type type, Object defaultValue, String documentation) {
        return new Setting(
                name,
                type,
                Optional.of(defaultValue.toString()),
                Optional.empty(),
                documentation,
                UpdateMode.READ_ONLY,
                Optional.empty());
    }

    /// Defines a setting that has no default value.
    static Setting unset(String name, ConfigDef.Type type, String documentation) {
        return new Setting(
                name,
                type,
                Optional.empty(),
                Optional.empty(),
                documentation,
                UpdateMode.READ_ONLY,
                Optional.empty());
    }

    /// Defines a broker setting that Moldau does not know. Its value is stored for the plug-ins and
    /// tools that read it.
    static Setting foreign(String name) {
        return unset(name, ConfigDef.Type.STRING, "");
    }

    static Setting ofInt(String name, int defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.INT, defaultValue, documentation);
    }

    static Setting ofLong(String name, long defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.LONG, defaultValue, documentation);
    }

    static Setting ofBoolean(String name, boolean defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.BOOLEAN, defaultValue, documentation);
    }

    Setting allowing(Validator values) {
        return new Setting(
                name, type, defaultValue, Optional.of(values), documentation, updateMode, deferred);
    }

    Setting clusterWide() {
        return new Setting(
                name,
                type,
                defaultValue,
                allowed,
                documentation,
                UpdateMode.CLUSTER_WIDE,
                deferred);
    }

    /// Allows dynamic changes for individual nodes only, because the value refers to a node's files
    /// or users.
    Setting perBroker() {
        return new Setting(
                name, type, defaultValue, allowed, documentation, UpdateMode.PER_BROKER, deferred);
    }

    /// Returns a copy with a different name.
    Setting named(String other) {
        return new Setting(other, type, defaultValue, allowed, documentation, updateMode, deferred);
    }

    /// Marks the setting as part of an unsupported feature: its value is stored and described but
    /// has no effect.
    Setting waitingFor(String what) {
        return new Setting(
                name, type, defaultValue, allowed, documentation, updateMode, Optional.of(what));
    }

    boolean sensitive() {
        return type == ConfigDef.Type.PASSWORD;
    }

    /// Parses and validates `text`.
    ///
    /// @throws ConfigException if it is invalid; the message has Kafka's format
    Object parse(String text) {
        Object value = ConfigDef.parseType(name, text, valueType());
        allowed.ifPresent(validator -> validator.ensureValid(name, value));
        return value;
    }

    /// Formats a value that [#parse] returned.
    String text(Object value) {
        return ConfigDef.convertToString(value, valueType());
    }

    /// A class setting is kept as a name until `Plugins` loads it, because `ConfigDef` would not
    /// search `plugin.path`.
    private ConfigDef.Type valueType() {
        return type == ConfigDef.Type.CLASS ? ConfigDef.Type.STRING : type;
    }

    Optional<Object> typedDefault() {
        return defaultValue.map(this::parse);
    }

    /// Like [#parse], but returns empty if `text` is null or invalid.
    Optional<Object> read(String text) {
        if (text == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(text));
        } catch (ConfigException unreadable) {
            return Optional.empty();
        }
    }
}
