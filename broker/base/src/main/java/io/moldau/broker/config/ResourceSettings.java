package io.moldau.broker.config;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofType;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.ShareSettings;
import io.moldau.broker.config.definition.StreamsSettings;
import io.moldau.broker.config.definition.TopicSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Defines the settings of individual groups (KIP-848, KIP-932, KIP-1071) and of client metrics
/// subscriptions (KIP-714). A setting without an override takes the value of the corresponding
/// broker setting if there is one, and otherwise its default.
public final class ResourceSettings {
    public static final ResourceSettings GROUP =
            new ResourceSettings(
                    "group",
                    ConfigSource.GROUP_CONFIG,
                    List.of(
                            consumer("session.timeout.ms", 45_000, 1, Descriptions.SESSION),
                            consumer("heartbeat.interval.ms", 5_000, 1, Descriptions.HEARTBEAT),
                            consumer("assignment.interval.ms", 1_000, 0, Descriptions.ASSIGNMENT)),
                    ShareSettings.OF_GROUP,
                    StreamsSettings.OF_GROUP);

    public static final ResourceSettings CLIENT_METRICS =
            new ResourceSettings(
                    "client metrics",
                    ConfigSource.CLIENT_METRICS_CONFIG,
                    List.of(
                            ofInt(
                                            "interval.ms",
                                            300_000,
                                            "The interval at which clients push their metrics.")
                                    .withValidator(Range.between(100, 3_600_000)),
                            ofType(
                                    "metrics",
                                    ConfigDef.Type.LIST,
                                    "",
                                    "The name prefixes of the metrics that clients push; empty"
                                            + " selects none, and * selects all."),
                            ofType(
                                            "match",
                                            ConfigDef.Type.LIST,
                                            "",
                                            "The clients that the subscription applies to, as"
                                                    + " property=regex separated by commas; empty"
                                                    + " matches all clients.")
                                    .withValidator(
                                            LambdaValidator.with(
                                                    (name, value) ->
                                                            checkMatch(name, (List<?>) value),
                                                    () -> "property=regex,property=regex,..."))));

    private static final Set<String> CLIENT_PROPERTIES =
            Set.of(
                    "client_instance_id",
                    "client_id",
                    "client_software_name",
                    "client_software_version",
                    "client_source_address",
                    "client_source_port");

    private final String resourceType;
    private final ConfigSource source;
    private final Map<String, Setting> settings = new LinkedHashMap<>();

    @SafeVarargs
    private ResourceSettings(String resourceType, ConfigSource source, List<Setting>... sections) {
        this.resourceType = resourceType;
        this.source = source;
        for (var section : sections) {
            section.forEach(setting -> settings.put(setting.name(), setting));
        }
    }

    private static final class Descriptions {
        static final String SESSION =
                "A member is removed from the group if it sends no heartbeat for this long.";
        static final String HEARTBEAT = "The interval at which members must send heartbeats.";
        static final String ASSIGNMENT =
                "The minimum time between two computations of the target assignment.";

        private Descriptions() {}
    }

    /// Defines a consumer group setting. Its other bounds are broker settings; see
    /// [GroupConfigLimits].
    private static Setting consumer(String name, int value, int min, String documentation) {
        return ofInt("consumer." + name, value, documentation).withValidator(Range.atLeast(min));
    }

    private static void checkMatch(String name, List<?> selectors) {
        for (Object selector : selectors) {
            var text = (String) selector;
            int equals = text.indexOf('=');
            if (equals < 0 || !CLIENT_PROPERTIES.contains(text.substring(0, equals).strip())) {
                throw new ConfigException(name, text, "Unknown client property");
            }
            try {
                Pattern.compile(text.substring(equals + 1).strip());
            } catch (PatternSyntaxException malformed) {
                throw new ConfigException(name, text, malformed.getMessage());
            }
        }
    }

    /// Returns the name of the broker setting that supplies the default of a group config.
    public static String brokerSynonymOfGroupConfig(String name) {
        return StreamsSettings.brokerSynonym(name).orElse("group." + name);
    }

    /// Returns the definition of a setting of any resource; empty if Moldau has none.
    public static Optional<Setting> definition(ConfigResource.Type type, String name) {
        return switch (type) {
            case TOPIC -> SettingTable.topic(name).map(TopicSetting::setting);
            case BROKER -> SettingClassifier.definition(name);
            case GROUP -> GROUP.find(name);
            case CLIENT_METRICS -> CLIENT_METRICS.find(name);
            case BROKER_LOGGER, UNKNOWN -> Optional.empty();
        };
    }

    Optional<Setting> find(String name) {
        return Optional.ofNullable(settings.get(name));
    }

    /// Returns the error message for an unknown setting name, or empty if the name is known.
    Optional<String> unknownNameError(String name) {
        return settings.containsKey(name)
                ? Optional.empty()
                : Optional.of("Unknown %s config name: %s".formatted(resourceType, name));
    }

    /// Returns the DescribeConfigs entries of a resource with the given overrides.
    public List<ConfigEntry> describe(Map<String, String> overrides) {
        return describe(overrides, _ -> Optional.empty());
    }

    /// Returns the DescribeConfigs entries of a resource whose settings fall back to the broker's.
    ///
    /// @param brokerEntry returns the broker's entry for the name of a resource setting
    public List<ConfigEntry> describe(
            Map<String, String> overrides, Function<String, Optional<ConfigEntry>> brokerEntry) {
        var entries = new ArrayList<ConfigEntry>();
        for (var setting : settings.values()) {
            var override = Optional.ofNullable(overrides.get(setting.name()));
            var synonyms = new ArrayList<ConfigEntry.Synonym>();
            override.ifPresent(
                    _ -> synonyms.add(new ConfigEntry.Synonym(setting.name(), override, source)));
            synonyms.addAll(
                    brokerEntry
                            .apply(setting.name())
                            .map(ConfigEntry::synonyms)
                            .orElseGet(() -> ownDefault(setting)));
            var effective = synonyms.stream().findFirst();
            entries.add(
                    new ConfigEntry(
                            setting.name(),
                            effective.flatMap(ConfigEntry.Synonym::value).or(setting::defaultValue),
                            effective
                                    .map(ConfigEntry.Synonym::source)
                                    .orElse(ConfigSource.DEFAULT_CONFIG),
                            ConfigType.valueOf(setting.type().name()),
                            List.copyOf(synonyms),
                            setting.documentation(),
                            false,
                            false));
        }
        return List.copyOf(entries);
    }

    /// As in Kafka, a group setting without a broker setting lists its own default as a synonym.
    private List<ConfigEntry.Synonym> ownDefault(Setting setting) {
        return source == ConfigSource.GROUP_CONFIG
                ? List.of(
                        new ConfigEntry.Synonym(
                                setting.name(),
                                setting.defaultValue(),
                                ConfigSource.DEFAULT_CONFIG))
                : List.of();
    }
}
