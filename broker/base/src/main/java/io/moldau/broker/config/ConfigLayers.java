package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.UpdateMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/// The unparsed settings of a broker by source, in order of precedence.
///
/// @param perBroker the dynamic config of this node
/// @param clusterDefault the dynamic cluster-wide defaults
/// @param staticConfig the static config: file, environment and `--override`
record ConfigLayers(
        Map<String, String> perBroker,
        Map<String, String> clusterDefault,
        Map<String, String> staticConfig) {

    private record Layer(ConfigSource source, Map<String, String> settings) {}

    private List<Layer> inPrecedenceOrder() {
        return List.of(
                new Layer(ConfigSource.DYNAMIC_BROKER_CONFIG, perBroker),
                new Layer(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, clusterDefault),
                new Layer(ConfigSource.STATIC_BROKER_CONFIG, staticConfig));
    }

    /// Returns the names that are set in any layer.
    Set<String> names() {
        Set<String> names = new TreeSet<>(staticConfig.keySet());
        names.addAll(clusterDefault.keySet());
        names.addAll(perBroker.keySet());
        return names;
    }

    /// Returns the unparsed value from the first layer that sets `name`, or null if none does.
    @Nullable String text(String name) {
        return inPrecedenceOrder().stream()
                .map(layer -> layer.settings().get(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Returns the effective typed value; empty if the setting is not set and has no default. An
    /// invalid dynamic value, such as one that a newer version wrote, is skipped in favor of the
    /// next layer.
    Optional<Object> value(Setting setting) {
        Stream<Map<String, String>> candidates =
                setting.updateMode() == UpdateMode.READ_ONLY
                        ? Stream.of(staticConfig)
                        : Stream.of(perBroker, clusterDefault, staticConfig);
        return candidates
                .flatMap(layer -> setting.tryParse(layer.get(setting.name())).stream())
                .findFirst()
                .or(setting::typedDefault);
    }

    /// Returns every source from which the first of `names` could take its value.
    ///
    /// As in Kafka, the list is ordered by layer and then by name, and starts at the first
    /// occurrence of the first name: if `log.retention.ms` is not set anywhere,
    /// `log.retention.hours` is not listed as its synonym.
    List<ConfigEntry.Synonym> synonyms(List<String> names) {
        Stream<ConfigEntry.Synonym> configured =
                inPrecedenceOrder().stream()
                        .flatMap(layer ->
                                names.stream()
                                        .filter(layer.settings()::containsKey)
                                        .map(name -> synonym(name, layer)));
        Stream<ConfigEntry.Synonym> defaults =
                names.stream()
                        .flatMap(name -> SettingTable.broker(name).stream())
                        .filter(setting -> setting.defaultValue().isPresent())
                        .map(ConfigLayers::defaultSynonym);
        return Stream.concat(configured, defaults)
                .dropWhile(synonym -> !synonym.name().equals(names.getFirst()))
                .toList();
    }

    private static ConfigEntry.Synonym synonym(String name, Layer layer) {
        return new ConfigEntry.Synonym(
                name, Optional.of(layer.settings().get(name)), layer.source());
    }

    private static ConfigEntry.Synonym defaultSynonym(Setting setting) {
        return new ConfigEntry.Synonym(
                setting.name(), setting.defaultValue(), ConfigSource.DEFAULT_CONFIG);
    }
}
