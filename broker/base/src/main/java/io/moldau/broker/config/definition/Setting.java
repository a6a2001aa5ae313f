package io.moldau.broker.config.definition;

import io.moldau.env.UrlSecrets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/// The definition of one setting: its name, type, default, valid values and documentation.
///
/// @param defaultValue empty if the setting has no default, which Kafka shows as null
/// @param validator rejects values that have the right type but are invalid
/// @param documentation the text for DescribeConfigs and `docs/reference/settings.md`; never copied
///   from Kafka
public record Setting(
        String name,
        ConfigDef.Type type,
        Optional<String> defaultValue,
        Optional<Validator> validator,
        String documentation,
        UpdateMode updateMode) {

    /// The settings whose numbers may be given by name, beginning with 0. Any other text is 0,
    /// because version 0.4.0 started with it.
    private static final Map<String, List<String>> NAMED_NUMBERS =
            Map.of(
                    "offsets.topic.compression.codec",
                    List.of("none", "gzip", "snappy", "lz4", "zstd"));

    public static Setting ofType(
            String name, ConfigDef.Type type, Object defaultValue, String documentation) {
        return new Setting(
                name,
                type,
                Optional.of(defaultValue.toString()),
                Optional.empty(),
                documentation,
                UpdateMode.READ_ONLY);
    }

    /// Defines a setting that has no default value.
    static Setting withoutDefault(String name, ConfigDef.Type type, String documentation) {
        return new Setting(
                name,
                type,
                Optional.empty(),
                Optional.empty(),
                documentation,
                UpdateMode.READ_ONLY);
    }

    /// Defines a broker setting that Moldau does not know. Its value is stored for the plug-ins and
    /// tools that read it.
    public static Setting custom(String name) {
        return withoutDefault(name, ConfigDef.Type.STRING, "");
    }

    public static Setting ofInt(String name, int defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.INT, defaultValue, documentation);
    }

    static Setting ofLong(String name, long defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.LONG, defaultValue, documentation);
    }

    public static Setting ofBoolean(String name, boolean defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.BOOLEAN, defaultValue, documentation);
    }

    static Setting ofString(String name, String defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.STRING, defaultValue, documentation);
    }

    static Setting ofList(String name, String defaultValue, String documentation) {
        return ofType(name, ConfigDef.Type.LIST, defaultValue, documentation);
    }

    static Setting optionalString(String name, String documentation) {
        return withoutDefault(name, ConfigDef.Type.STRING, documentation);
    }

    static Setting password(String name, String documentation) {
        return withoutDefault(name, ConfigDef.Type.PASSWORD, documentation);
    }

    public Setting withValidator(Validator newValidator) {
        return new Setting(
                name, type, defaultValue, Optional.of(newValidator), documentation, updateMode);
    }

    Setting clusterWide() {
        return withUpdateMode(UpdateMode.CLUSTER_WIDE);
    }

    /// Allows dynamic changes for individual nodes only, because the value refers to a node's files
    /// or users.
    Setting perBroker() {
        return withUpdateMode(UpdateMode.PER_BROKER);
    }

    Setting withUpdateMode(UpdateMode mode) {
        return new Setting(name, type, defaultValue, validator, documentation, mode);
    }

    /// Returns a copy with a different name.
    public Setting withName(String newName) {
        return new Setting(newName, type, defaultValue, validator, documentation, updateMode);
    }

    public boolean sensitive() {
        return type == ConfigDef.Type.PASSWORD;
    }

    /// Parses and validates `text`.
    ///
    /// @throws ConfigException if it is invalid; the message has Kafka's format
    public Object parse(String text) {
        if (text != null && !sensitive() && UrlSecrets.isMasked(text)) {
            throw new ConfigException(
                    name, text, "A part of the URL is hidden; give the real value");
        }
        try {
            Object value = ConfigDef.parseType(name, withoutNamedNumber(text), valueType());
            validator.ifPresent(check -> check.ensureValid(name, value));
            return value;
        } catch (ConfigException invalid) {
            var shown = text == null ? null : UrlSecrets.hideInSetting(name, text.strip());
            throw shown == null || shown.equals(text.strip())
                    ? invalid
                    : new ConfigException(invalid.getMessage().replace(text.strip(), shown));
        }
    }

    private String withoutNamedNumber(String text) {
        var names = NAMED_NUMBERS.get(name);
        return names == null || text == null || text.strip().matches("[0-9]{1,9}")
                ? text
                : Integer.toString(
                        Math.max(0, names.indexOf(text.strip().toLowerCase(Locale.ROOT))));
    }

    /// Formats a value that [#parse] returned.
    public String format(Object value) {
        return ConfigDef.convertToString(value, valueType());
    }

    /// A class setting is kept as a name until `Plugins` loads it, because `ConfigDef` would not
    /// search `plugin.path`.
    private ConfigDef.Type valueType() {
        return type == ConfigDef.Type.CLASS ? ConfigDef.Type.STRING : type;
    }

    public Optional<Object> typedDefault() {
        return defaultValue.map(this::parse);
    }

    /// Like [#parse], but returns empty if `text` is null or invalid.
    public Optional<Object> tryParse(String text) {
        if (text == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(text));
        } catch (ConfigException invalid) {
            return Optional.empty();
        }
    }
}
