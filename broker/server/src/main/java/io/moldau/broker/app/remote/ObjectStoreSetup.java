package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreProbe;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.objectstore.location.StoreRole;
import io.moldau.broker.setting.InvalidSettingException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Derives the configuration of the object store from a node's settings, and checks it.
public final class ObjectStoreSetup {
    private ObjectStoreSetup() {}

    public static boolean isConfigured(BrokerConfig config) {
        return config.find(ObjectStoreSettings.URL).filter(url -> !url.isBlank()).isPresent();
    }

    /// Returns empty, and loads no class of the store, if `remote.storage.url` is not set.
    ///
    /// @throws InvalidSettingException if the store's settings are invalid
    public static Optional<StoreConfig> storeConfig(BrokerConfig config) {
        return isConfigured(config)
                ? Optional.of(named(StoreRole.OWN, ObjectStoreSettings.URL, config))
                : Optional.empty();
    }

    /// Returns the target of a move; empty if `remote.storage.next.url` is not set.
    ///
    /// @throws InvalidSettingException if that store's settings are invalid
    public static Optional<StoreConfig> nextStoreConfig(BrokerConfig config) {
        return config.find(ObjectStoreSettings.NEXT_URL)
                .filter(url -> !url.isBlank())
                .map(_ -> named(StoreRole.NEXT, ObjectStoreSettings.NEXT_URL, config));
    }

    /// Returns the configuration of the source of a restore.
    ///
    /// @throws IllegalArgumentException if the URL or a setting is invalid
    public static StoreConfig storeAt(String url, BrokerConfig config) {
        return store(StoreRole.SOURCE, url, config);
    }

    private static StoreConfig named(StoreRole role, Setting url, BrokerConfig config) {
        try {
            return store(role, config.find(url).orElseThrow(), config);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(invalid.getMessage());
        }
    }

    private static StoreConfig store(StoreRole role, String url, BrokerConfig config) {
        return StoreConfig.of(role, url, settingsOf(config), System.getenv());
    }

    static Map<String, String> settingsOf(BrokerConfig config) {
        // Only the defined settings, because a client can add others dynamically.
        var settings = new HashMap<>(config.originals());
        settings.keySet().retainAll(ObjectStoreSettings.ALL.stream().map(Setting::name).toList());
        settings.values().removeIf(String::isBlank);
        return settings;
    }

    /// Runs the [StoreProbe] if a store is configured, and returns the store's URL.
    ///
    /// @throws InvalidSettingException if the settings are invalid, or the cache cannot be written
    /// @throws IOException if the node could not use the store
    public static Optional<String> probe(BrokerConfig config) throws IOException {
        var storeConfig = storeConfig(config);
        if (storeConfig.isEmpty()) {
            return Optional.empty();
        }
        var problem = CacheDirectory.of(config).problem();
        if (problem.isPresent()) {
            throw new InvalidSettingException(problem.get() + ".");
        }
        return Optional.of(probe(storeConfig.get()));
    }

    /// Runs the [StoreProbe] on the target of a move if there is one, and returns its URL.
    public static Optional<String> probeNext(BrokerConfig config) throws IOException {
        var next = nextStoreConfig(config);
        try {
            return next.isEmpty() ? Optional.empty() : Optional.of(probe(next.get()));
        } catch (IOException e) {
            throw new IOException("In remote.storage.next.url: " + e.getMessage(), e);
        }
    }

    private static String probe(StoreConfig config) throws IOException {
        try (var store = ObjectStores.open(config, new StoreStats())) {
            StoreProbe.run(store, "");
        }
        return config.toString();
    }
}
