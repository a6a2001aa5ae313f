package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// One listener's view of the broker configuration, beyond [BrokerConfig#securityOf].
public record ListenerOptions(BrokerConfig config, ListenerSpec listener) {
    /// Returns `listener.name.NAME.`.
    public String prefix() {
        return ListenerSettings.prefix(listener);
    }

    /// Returns the listener's `max.connections` override, which applies in addition to the broker's
    /// limit.
    public Optional<Integer> maxConnections() {
        return ListenerSettings.intOverride(listener, "max.connections", config.layers());
    }

    /// Returns the listener's `num.network.threads` override.
    public Optional<Integer> networkThreads() {
        return ListenerSettings.intOverride(listener, "num.network.threads", config.layers());
    }

    /// Returns the static config as text, including the keys of plug-ins.
    public Map<String, String> staticOriginals() {
        ConfigLayers layers = config.layers();
        Map<String, String> originals = new HashMap<>(config.originals());
        originals.keySet().removeAll(layers.perBroker().keySet());
        originals.keySet().removeAll(layers.clusterDefault().keySet());
        originals.putAll(layers.staticConfig());
        return originals;
    }

    /// Returns the keys of [#staticOriginals()] that are not prefixed with another listener's name.
    public List<String> staticKeysNotForOtherListeners() {
        List<String> others =
                Stream.concat(config.listeners().stream(), config.controllerListeners().stream())
                        .map(ListenerSettings::prefix)
                        .filter(other -> !other.equals(prefix()))
                        .toList();
        return staticOriginals().keySet().stream()
                .filter(key -> others.stream().noneMatch(key::startsWith))
                .sorted()
                .toList();
    }

    /// Returns the map that Kafka passes to the `configure` method of a listener's plug-ins: typed
    /// values for the broker's settings, with the listener's overrides applied, and text for all
    /// other keys.
    ///
    /// Only the listener's security settings include dynamic changes. A plug-in's own keys may name
    /// classes, and Kafka does not pass changes of them to the plug-ins of a running listener.
    public Map<String, Object> pluginConfigs() {
        Map<String, String> originals = staticOriginals();
        Map<String, Object> configs = new HashMap<>(originals);
        for (Setting setting : SettingTable.broker()) {
            setting.tryParse(originals.get(setting.name()))
                    .or(setting::typedDefault)
                    .ifPresent(value -> configs.put(setting.name(), value));
        }
        configs.keySet().removeIf(ListenerSettings::isSecurity);
        configs.putAll(config.securityOf(listener));
        return configs;
    }
}
